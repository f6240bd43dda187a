## Converts a date from openssl to epoch seconds, rounded down to the minute. It calculates by hand, because BusyBox's
## date cannot parse that format.
# seconds DATE: openssl's "Dec  5 08:09:10 2026 GMT" since 1970. Years begin in March here, so that leap days come last.
seconds() {
  set -- $1
  year=$4
  case $1 in
    Mar) month=0 ;; Apr) month=1 ;; May) month=2 ;; Jun) month=3 ;; Jul) month=4 ;; Aug) month=5 ;; Sep) month=6 ;;
    Oct) month=7 ;; Nov) month=8 ;; Dec) month=9 ;; Jan) month=10 year=$((year - 1)) ;; *) month=11 year=$((year - 1)) ;;
  esac
  hour=${3%%:*} minute=${3#*:}
  minute=${minute%%:*}
  ## (153 * month + 2) / 5 is the number of days from March 1 to the month's start. 719469 makes January 1, 1970 day 0.
  days=$((365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + $2 - 719469))
  printf '%s\n' $(((days * 24 + ${hour#0}) * 60 * 60 + ${minute#0} * 60))
}
