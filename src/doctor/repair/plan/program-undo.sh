## Undoes the repair of a client, unless its previous files no longer pass the program's configuration test: the owner may have deleted
## one that they name, or made another site use a new one. Arguments: the test; the file that exists if it passed before the repair;
## what to say if the undo is taken back; and the undo scripts of host-record.ts, latest first.
config_test=$1 mark=$2 refusal=$3
shift 3
## Runs the undo scripts in order, and stops at the first failure.
run_scripts() { for script; do sh "$script" || return; done; }
## Without a configuration test that passed both before the repair and now, the undo simply runs.
if [ ! -e "$mark" ] || ! sh -c "$config_test" >/dev/null 2>&1; then run_scripts "$@"; exit; fi

## The undo may have to be reverted. Each undo script deletes its checksums and renames itself, so copies are kept in SCRIPT.redo.
oldest_first=
for script; do
  ## SCRIPT.sum has the checksums of the files as the repair left them, and SCRIPT.modes their owners and modes.
  oldest_first="$script $oldest_first"
  mkdir -p "$script.redo" && cp -p "$script" "$script.redo/" || exit
  cp -p "$script.sum" "$script.modes" "$script.redo/" 2>/dev/null
done
remove_drafts() { for script; do rm -r "$script.redo"; done; }
run_scripts "$@" || exit
if sh -c "$config_test"; then remove_drafts "$@"; exit; fi

## The previous files fail the test, so the repair is redone. Each undo script has kept the repair's files as COPY.undone.
## An edited copy of the script writes those back, and so uses the same accounts as the undo did.
for script in $oldest_first; do
  folder=${script%/*} redo=$script.redo
  ## The backups of the files lie beside the script, and are named STEP.NUMBER-FILENAME.
  for copy in "$folder"/[0-9]*; do
    source=$copy
    [ ! -e "$copy.undone" ] || source=$copy.undone
    cp -p "$source" "$redo/${copy##*/}" || exit
  done
  ## SCRIPT.done is the script after it has run. For each created file it has the line
  ## test x$1 = xkeep || test ! -e FILE || mv FILE COPY
  ## The first expression reverses the move of each created file. The others drop the chown lines and point the script at the copies.
  sed -e 's/^test x$1 = xkeep || test ! -e \(.*\) || mv \1 \(.*\)/test ! -e \2 || mv \2 \1/' -e t \
    -e '/^chown /d' -e "s|$folder/|$redo/|g" "$script.done" >"$redo/redo.sh" && sh "$redo/redo.sh" || exit
  mv "$redo/${script##*/}"* "$folder/" && rm "$script.done" || exit
  ## Each line of SCRIPT.modes is "uid:gid:mode path", as the repair left it.
  [ ! -e "$script.modes" ] || while read -r access path; do
    chown "${access%:*}" "$path" && chmod "${access##*:}" "$path"
  done <"$script.modes"
done
remove_drafts "$@"
printf '%s\n' "$refusal"
exit 1
