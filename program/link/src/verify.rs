//! Agave's loader and verifier with every sBPF version but 3 switched off.

use std::sync::Arc;

use anyhow::{Result, anyhow};
use solana_sbpf::elf::Executable;
use solana_sbpf::memory_region::MemoryMapping;
use solana_sbpf::program::{BuiltinProgram, SBPFVersion};
use solana_sbpf::verifier::RequisiteVerifier;
use solana_sbpf::vm::{Config, ContextObject};

/// A context for programs that are loaded and never run.
struct NeverRun;

impl ContextObject for NeverRun {
    fn consume(&mut self, _: u64) {}

    fn get_remaining(&self) -> u64 {
        0
    }

    fn active_mapping(&mut self) -> &mut MemoryMapping {
        unreachable!("the program is verified, not run")
    }
}

/// Fails unless `program` is an ELF file of sBPF version 3 that the strict
/// parser loads and the verifier accepts.
pub fn version_3(program: &[u8]) -> Result<()> {
    let config = Config { enabled_sbpf_versions: SBPFVersion::V3..=SBPFVersion::V3, ..Config::default() };
    let loader = Arc::new(BuiltinProgram::<NeverRun>::new_loader(config));

    let executable = Executable::load(program, loader).map_err(|error| anyhow!("loading: {error}"))?;
    executable.verify::<RequisiteVerifier>().map_err(|error| anyhow!("checking instructions: {error}"))
}

#[cfg(test)]
mod tests {
    use super::version_3;

    /// The program as it is committed.
    const VAULT: &[u8] = include_bytes!("../../vault.so");

    /// Offset of `e_flags`, which holds the version, in the ELF header.
    const FLAGS: usize = 48;

    /// Offset of the first program header's address.
    const RODATA_ADDRESS: usize = 64 + 16;

    #[test]
    fn the_committed_program_is_version_3() {
        version_3(VAULT).expect("want the committed program accepted");
    }

    #[test]
    fn other_versions_are_refused() {
        for version in [0, 1, 2, 4] {
            let mut program = VAULT.to_vec();
            program[FLAGS] = version;
            assert!(version_3(&program).is_err(), "version {version}: want an error, got none");
        }
    }

    #[test]
    fn damage_is_refused() {
        let mut moved = VAULT.to_vec();
        moved[RODATA_ADDRESS] ^= 8;
        assert!(version_3(&moved).is_err(), "constants at another address: want an error, got none");

        let text = text_offset(VAULT);
        let mut unknown = VAULT.to_vec();
        unknown[text] = 0xff;
        assert!(version_3(&unknown).is_err(), "an unknown opcode: want an error, got none");

        assert!(version_3(&VAULT[..VAULT.len() / 2]).is_err(), "half a program: want an error, got none");
        assert!(version_3(b"").is_err(), "an empty file: want an error, got none");
    }

    /// Offset of the code: the second program header's, in bytes 8 to 16 of the header.
    fn text_offset(program: &[u8]) -> usize {
        let at = 64 + 56 + 8;
        usize::try_from(u64::from_le_bytes(program[at..at + 8].try_into().expect("eight bytes"))).expect("a file offset")
    }
}
