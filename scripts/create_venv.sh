#!/bin/sh
# Create a virtual environment with the locked libraries and an editable Convenor, unless it is up to date.
#
# Usage: [PYTHON=python3.15] scripts/create_venv.sh FOLDER LOCK_FILE [ARGUMENT...]
#
# Further arguments go to `uv pip install`, to add packages that are not locked.
set -eu
exec >&2

python=${PYTHON:-python3}
venv=$1
lock=$2
shift 2

system=$(uname -sm)
case $system in
    CYGWIN* | MINGW* | MSYS*)
        echo "Convenor needs Linux or macOS, so on Windows run it in WSL: https://learn.microsoft.com/windows/wsl/"
        exit 1
        ;;
esac

describe='import sys; print(sys.version_info[:2], sys.base_prefix); sys.exit(sys.version_info < (3, 15))'
if ! interpreter=$("$python" -c "$describe" 2> /dev/null); then
    echo "Convenor needs Python 3.15 or newer, and '$python' is older or missing."
    echo "Install a newer one, or name one that you have: export PYTHON=/path/to/python3"
    exit 1
fi

make_stamp() {
    echo "$interpreter $(pwd -P) $(cksum "$1")"
}

is_up_to_date() {
    [ $# = 0 ] && grep -qsxF "$(make_stamp "$lock")" "$venv/ready"
}

if is_up_to_date "$@"; then
    exit
fi

# Copying pip takes longer than installing everything else, so prefer the Python's own. It has --python since 22.3.
has_pip() {
    "$python" -c 'import pip; assert int(pip.__version__.split(".")[0]) >= 23' 2> /dev/null
}

if ! has_pip && ! "$python" -c 'import ensurepip' 2> /dev/null; then
    echo "'$python' cannot install libraries. On Debian or Ubuntu, run: sudo apt install python3-venv"
    exit 1
fi

# macOS has no flock command. The lock belongs to the descriptor, so it lasts until this script ends.
exec 9>> "$venv.lock"
if ! "$python" -c 'import fcntl; fcntl.flock(9, fcntl.LOCK_EX | fcntl.LOCK_NB)' 2> /dev/null; then
    echo "Waiting for another installation in the folder $venv…"
    "$python" -c 'import fcntl; fcntl.flock(9, fcntl.LOCK_EX)'
fi
if is_up_to_date "$@"; then
    exit
fi

# Convenor may be running in the environment, so it is cleared only for another interpreter or folder.
is_reusable() (
    set +u
    [ "$("$venv/bin/python" -c "$describe")" = "$interpreter" ] && . "$venv/bin/activate" && [ "$VIRTUAL_ENV" -ef "$venv" ]
) 2> /dev/null

# The output of the latest installer, which is shown only if it fails.
log=$(mktemp)

report_failure() {
    cat "$log"
    rm "$log"
    echo "The set-up did not finish, and the lines above say why. If the package index did not answer,"
    echo "check the connection, HTTPS_PROXY and PIP_INDEX_URL. Then run the same command again."
    if [ "$system" = "Darwin x86_64" ]; then
        echo "An Intel Mac also needs a compiler, Rust and OpenSSL to build the library cryptography:"
        echo "https://cryptography.io/en/latest/installation/"
    fi
}
trap report_failure EXIT

echo "Setting up Convenor in the folder $venv. This is done once."
is_reusable || "$python" -m venv --clear --without-pip "$venv"

if ! has_pip; then
    python=$venv/bin/python
    "$python" -m ensurepip > /dev/null
fi

install_with_pip() {
    PIP_USER=0 "$python" -m pip --python "$venv/bin/python" install --disable-pip-version-check --no-deps "$@" \
        > "$log" 2>&1
}

install_with_uv() {
    "$venv/bin/uv" pip install --python "$venv/bin/python" "$@" > "$log" 2>&1
}

echo "[1/3] Installing uv…"
sed -n '/^uv==/,/[^\\]$/p' requirements-dev.txt > "$venv/uv.txt"
install_with_pip --require-hashes -r "$venv/uv.txt"

# uv ignores pip's configuration, so pass on the index and the certificate. If uv still fails, pip is the fallback.
eval "$("$python" -m pip config list | sort -r | sed -n \
    -e "s/^.*\.index-url='/export UV_DEFAULT_INDEX='/p" -e "s/^.*\.cert='/export SSL_CERT_FILE='/p")"

echo "[2/3] Installing the libraries…"
install_with_uv --require-hashes -r "$lock" || install_with_pip --require-hashes -r "$lock"

echo "[3/3] Installing Convenor…"
install_with_uv --no-deps --editable . || install_with_pip --editable .
[ $# = 0 ] || install_with_uv "$@"

# An environment for development can also run Convenor.
printf '%s\n' "$(make_stamp requirements.txt)" "$(make_stamp "$lock")" > "$venv/ready"
trap - EXIT
rm "$log"
