#!/usr/bin/env bash
# Builds the vault program.
#   build.sh                writes vault.so, and the programs that serve tests: ed25519.so, relay.so and testwallet.so
#   build.sh --check        rebuilds those four, and fails unless they are the committed ones and vault.so is the last released build
#   build.sh --released     rebuilds each build in released/builds.txt from its commit, and fails if one has another hash
#   build.sh --vault FILE   writes only the vault, to FILE, and keeps in FILE.d what the next build needs
#
# The programs are compiled with the Rust of the last released build, or with $VAULT_RUST, and the linker with that of rust-toolchain.toml.
# The programs' compiler and Cargo.lock decide the bytes, so that any machine makes the same.
# Needs rustup and a C compiler, for crates that run at build time, and --released needs the git history.
set -euo pipefail
cd "$(dirname "$0")"

readonly target=bpfel-unknown-none
readonly link_target=${LINK_TARGET_DIR:-$PWD/target} # kept between builds: the tool does not decide the bytes, its versions do

say() { echo "program/build.sh: $*" >&2; }

fail() { say "$@"; exit 1; }

builds() { grep -v '^#' released/builds.txt; }

read -r _ last_sum last_rust _ < <(builds | tail -n 1)
readonly last_sum rust=${VAULT_RUST:-$last_rust}

# rustup installs what is missing of the linker's toolchain, and of the programs' compiler with the source of core.
install_toolchains() {
  command -v rustup > /dev/null || fail "rustup is missing; install it, from your system's packages or as rustup's own page says"
  cargo --version > /dev/null 2>&1 || rustup toolchain install --no-self-update
  [ -d "$(sysroot 2> /dev/null)/lib/rustlib/src/rust/library/core" ] ||
    rustup toolchain install "$rust" --no-self-update --profile minimal --component rust-src
}

sysroot() { rustc "+$rust" --print sysroot; }

# build PACKAGE DIR OUT [OPTION...]: compiles into OUT, with DIR for what lies between and cargo's options.
build() {
  local package=$1 dir=$2 out=$3 release=$2/$target/release
  shift 3

  # All that lies in DIR is linked: core is kept there between builds, our own crates are not, whose options differ.
  rm -rf "$release"/{deps,.fingerprint}/{,lib}{vault,ed25519}-*

  # core is built from the toolchain's own source: rustup ships none for this target. Panic messages name no place, and no path of this
  # machine enters the bytes.
  RUSTC_BOOTSTRAP=1 CARGO_TARGET_DIR=$dir RUSTFLAGS="-Z location-detail=none" \
    cargo "+$rust" build --quiet --locked --release --package "$package" --target $target -Z build-std=core "$@"

  # link loads that compiler's LLVM at run time and tries every library that is named like one, so it is shown one alone.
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

check() {
  local so
  [ "$(sum vault.so)" = "$last_sum" ] || fail "vault.so is not the last build in released/builds.txt; README.md says how a build is released"

  build_all
  for so in vault.so ed25519.so relay.so testwallet.so; do
    cmp -s "$tmp/$so" "$so" || fail "the source makes another $so; README.md says how a build is released"
  done
  say "vault.so is what its source makes ($last_sum)"
}

# Each released build is made by the script, the linker and the lock file of its own commit.
check_released() {
  local revision want compiler commit have
  while read -r -u 3 revision want compiler commit; do
    git cat-file -e "$commit" || fail "the history lacks $commit; a shallow clone needs git fetch --unshallow"
    mkdir "$tmp/$want"
    git archive "$commit" . | tar -x -m -C "$tmp/$want" # with new times, or cargo would keep the linker of the build before

    VAULT_RUST=$compiler LINK_TARGET_DIR=$tmp/link "$tmp/$want/build.sh" --vault "$tmp/$want.so"
    have=$(sum "$tmp/$want.so")
    [ "$have" = "$want" ] || fail "commit $commit makes $have, but revision $revision was released as $want"
    say "revision $revision is what commit $commit makes ($want)"
  done 3< <(builds)
}

main() {
  install_toolchains
  tmp=$(mktemp -d)
  trap 'rm -rf "$tmp"' EXIT
  case "${1:-}" in
    "") # one command a line: in a list with && a failure within build_all would not end the script
      build_all
      cp "$tmp"/{vault,ed25519,relay,testwallet}.so .
      say "vault.so $(sum vault.so)"
      ;;
    --check) check ;;
    --released) check_released ;;
    --vault) mkdir -p "$2.d" && build vault "$2.d" "$2" ;;
    *) fail "usage: build.sh [--check | --released | --vault FILE]" ;;
  esac
}

main "$@"
