# shellcheck disable=SC2154 # The generated cases set the variables asked_*.
## The start of the facts script (see facts.ts): loads its functions, reads the questions into the variables
## `asked_FIELD`, and runs facts-report.sh.
. ./shell-helpers.sh
. ./accounts.sh
. ./locate.sh
. ./last-release.sh
. ./hidden.sh
. ./may-read.sh
. ./resolve-mount.sh
. ./as-owner.sh
. ./ask-program.sh
. ./starts-at-boot.sh

set -f

printf '@etcd-wizard-facts\n'
while IFS=$TAB read -r kind value && [ "$kind" != end ]; do
  case $kind in
@KIND_CASES@
  esac
done
. ./facts-report.sh
