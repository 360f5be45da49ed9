#!/usr/bin/env bash
# Builds vault.so from vault/: `build.sh` writes vault.so and vault.so.json, `build.sh --check` rebuilds beside them and compares,
# `build.sh --vault FILE` writes the program to another file and keeps in FILE.d what the next build needs.
# ed25519.so and relay.so, with which the tests call ed25519/ and the vault on the virtual machine, are built and compared with it, and so is
# testwallet.so, the program-derived wallet of test networks.
#
# Needs rustup and a C compiler, for crates that run at build time. rust-toolchain.toml pins the compiler, Cargo.lock every crate, and
# both decide the bytes, so that any machine makes the same. Exit: 0 built, or the committed bytes are what the source makes; 1 otherwise.
set -euo pipefail
cd "$(dirname "$0")"

readonly target=bpfel-unknown-none
readonly link_target=${LINK_TARGET_DIR:-$PWD/target} # kept between builds: the tool does not decide the bytes, its versions do

say() { echo "program/build.sh: $*" >&2; }

# The pinned toolchain with the source of core. rustup installs it where it is missing.
install_toolchain() {
  command -v rustup > /dev/null || { say "rustup is missing; install it, from your system's packages or as rustup's own page says"; exit 1; }
  [ -d "$(sysroot 2> /dev/null)/lib/rustlib/src/rust/library/core" ] || rustup toolchain install
}

sysroot() { rustc --print sysroot; }

# build PACKAGE DIR OUT [OPTION...]: compiles into OUT, with DIR for what lies between and cargo's options.
build() {
  local package=$1 dir=$2 out=$3 release=$2/$target/release
  shift 3

  # All that lies in DIR is linked: core is kept there between builds, our own crates are not, whose options differ.
  rm -rf "$release"/{deps,.fingerprint}/{,lib}{vault,ed25519}-*

  # core is built from the toolchain's own source: rustup ships none for this target. Panic messages name no place, and no path of this
  # machine enters the bytes.
  RUSTC_BOOTSTRAP=1 CARGO_TARGET_DIR=$dir RUSTFLAGS="-Z location-detail=none" \
    cargo build --quiet --locked --release --package "$package" --target $target -Z build-std=core "$@"

  # link loads the toolchain's LLVM at run time and tries every library that is named like one, so it is shown one alone.
  mkdir -p "$dir/llvm"
  ln -sf "$(sysroot)"/lib/libLLVM.so.* "$dir/llvm/"
  CARGO_TARGET_DIR=$link_target cargo build --quiet --locked --package link
  LD_LIBRARY_PATH=$dir/llvm "$link_target/debug/link" "$out" "$release"/deps/lib*.rlib
}

# All programs, into the temporary folder.
build_all() {
  build vault "$tmp/target" "$tmp/vault.so"
  build ed25519 "$tmp/target" "$tmp/ed25519.so" --features program
  build vault "$tmp/target" "$tmp/relay.so" --features relay
  build vault "$tmp/target" "$tmp/testwallet.so" --features wallet
}

sum() { sha256sum "$1" | cut -d' ' -f1; }

pin() {
  cat > vault.so.json <<EOF
{
  "sha256": "$(sum vault.so)",
  "bytes": $(stat -c %s vault.so),
  "sbpf": 3,
  "target": "$target",
  "rustc": "$(rustc --version)",
  "recipe": "program/build.sh"
}
EOF
}

field() { sed -n "s/^ *\"$1\": \"\{0,1\}\(.*[^\",]\)\"\{0,1\},\{0,1\}$/\1/p" vault.so.json; }

check() {
  local have want
  want=$(sum vault.so)
  [ "$(field sha256)" = "$want" ] || { say "vault.so is not the file that vault.so.json names"; exit 1; }

  build_all
  for so in ed25519.so relay.so testwallet.so; do
    cmp -s "$tmp/$so" "$so" || { say "the source makes another $so; run program/build.sh and commit what it writes"; exit 1; }
  done
  have=$(sum "$tmp/vault.so")
  [ "$have" = "$want" ] || { say "the source makes other bytes: $have, committed $want; run program/build.sh and commit what it writes"; exit 1; }
  say "vault.so is what its source makes ($want)"
}

main() {
  install_toolchain
  tmp=$(mktemp -d)
  trap 'rm -rf "$tmp"' EXIT
  case "${1:-}" in
    "") # one command a line: in a list with && a failure within build_all would not end the script
      build_all
      cp "$tmp"/{vault,ed25519,relay,testwallet}.so .
      pin
      say "vault.so $(sum vault.so)"
      ;;
    --check) check ;;
    --vault) mkdir -p "$2.d" && build vault "$2.d" "$2" ;;
    *) say "usage: build.sh [--check | --vault FILE]"; exit 1 ;;
  esac
}

main "$@"
