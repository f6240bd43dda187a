## `hidden PATH`: true if a parent folder without access hides whether the path exists.

hidden() {
  up=$1
  while up=${up%/*}; [ -n "$up" ]; do
    [ -d "$up" ] && { [ ! -x "$up" ]; return; }
  done
  return 1
}
