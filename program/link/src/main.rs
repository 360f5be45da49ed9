//! Links the vault program: LLVM bitcode in, an sBPF version 3 program out.
//!
//! Three parts that others maintain do the work. `bpf-linker` merges the
//! bitcode, drops what the entry point does not reach and generates BPF code
//! with the LLVM of the vault's compiler. `sbpf-linker` relinks that object to the
//! layout of SIMD-0189 with the static syscalls of SIMD-0178. `solana-sbpf`,
//! the loader and verifier of Agave, then checks the result with every other
//! version switched off, so that a program that leaves here is one that a
//! cluster accepts for deployment.

use std::ffi::CString;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
// Resolves LLVM's symbols in the shared library of the vault's compiler.
use aya_rustc_llvm_proxy as _;
use bpf_linker::{Cpu, Linker, LinkerInput, LinkerOptions, OptLevel, OutputType};
use sbpf_linker::{OptimizationConfig, ProgramOptions, SbpfArch, SbpfLinkerError, link_program};

mod verify;

/// The symbol that Solana's loader calls.
const ENTRY: &str = "entrypoint";

/// Bytes of a stack frame in sBPF version 3.
const STACK_FRAME: i32 = 4096;

const USAGE: &str = "usage: link OUT INPUT...
       link --verify PROGRAM
OUT      the program to write
INPUT    rlibs or objects of LLVM bitcode: the program's, core's, compiler_builtins'
PROGRAM  an sBPF version 3 program to check as Agave's loader and verifier do";

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match arguments.as_slice() {
        [flag, program] if flag == "--verify" => {
            let bytes = std::fs::read(program).with_context(|| format!("reading {program}"))?;
            verify::version_3(&bytes).with_context(|| format!("verifying {program}"))
        }
        [out, inputs @ ..] if !inputs.is_empty() && !out.starts_with('-') => {
            let inputs: Vec<PathBuf> = inputs.iter().map(PathBuf::from).collect();
            link(Path::new(out), &inputs)
        }
        _ => bail!("{USAGE}"),
    }
}

/// Writes the program that `inputs` make to `out`, once it has been verified.
fn link(out: &Path, inputs: &[PathBuf]) -> Result<()> {
    let object = out.with_extension("o");
    generate(inputs, &object)?;
    let object = std::fs::read(&object).with_context(|| format!("reading {}", object.display()))?;

    // LLVM has optimised the code; a second optimiser would be one more to trust.
    let options = ProgramOptions::new(OptimizationConfig::disabled(), SbpfArch::V3, STACK_FRAME);
    let program = match link_program(&object, options) {
        Ok(program) => program,
        Err(errors) => bail!("relinking to sBPF: {}", SbpfLinkerError::format_errors(&errors)),
    };
    verify::version_3(&program).context("verifying the linked program")?;

    std::fs::write(out, program).with_context(|| format!("writing {}", out.display()))
}

/// Generates one BPF object from all of the bitcode.
fn generate(inputs: &[PathBuf], object: &Path) -> Result<()> {
    let llvm_args = [
        format!("--bpf-stack-size={STACK_FRAME}"),
        // No loop becomes a call of memcpy: it would cost more than the loop.
        "--disable-loop-idiom-all".to_owned(),
        // The machine has ten registers and each spill costs: this order of instructions needs them least.
        "--pre-RA-sched=list-burr".to_owned(),
    ];
    let linker = Linker::new(LinkerOptions {
        target: None,
        cpu: Cpu::V3,
        // The virtual machine allows unaligned access, which packed records need.
        cpu_features: CString::new("+allows-misaligned-mem-access")?,
        optimize: OptLevel::Default,
        unroll_loops: false,
        ignore_inline_never: false,
        llvm_args: llvm_args.into_iter().map(CString::new).collect::<Result<_, _>>()?,
        disable_expand_memcpy_in_order: false,
        disable_memory_builtins: false,
        btf: false,
        allow_bpf_trap: false,
    });

    let inputs = inputs.iter().map(|path| LinkerInput::new_from_file(path));
    linker.link_to_file(inputs, object, OutputType::Object, [ENTRY]).context("generating BPF code")?;
    ensure!(!linker.has_errors(), "generating BPF code: LLVM reported an error");

    Ok(())
}
