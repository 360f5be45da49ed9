//! How the program's accounts come to be and grow. By transfer, allocate and
//! assign, so that lamports sent ahead to an address cannot block it.

use core::slice::from_ref;

use ed25519::Key;

use crate::account::{Account, SIGNS_WRITES, WRITES};
use crate::fault::{self, Outcome};
use crate::layout::{Entry, Page, PageHeader};
use crate::sys::{self, Bytes, bytes};

pub const SYSTEM: Key = [0; 32];

// The System program's instructions.
const ASSIGN: u8 = 1;
const TRANSFER: u8 = 2;
const ALLOCATE: u8 = 8;

/// Seeds of an address, without the bump.
pub const SEEDS: usize = 3;

/// Checks that `account` lies at the canonical address of the seeds, and tells
/// its bump.
#[inline(never)]
pub fn check_address(account: &Account, program: &Key, seeds: &[Bytes], bump: &mut u8) -> Outcome {
    let mut address = [0; 32];
    match sys::find(seeds, program, &mut address, bump) && account.is(&address) {
        true => Ok(()),
        false => Err(fault::BAD_ADDRESS),
    }
}

/// An account to be made.
pub struct New<'a> {
    pub payer: &'a mut Account,
    pub account: &'a mut Account,
    pub size: usize,
    pub owner: &'a Key,
    pub program: &'a Key,
    /// At most [`SEEDS`].
    pub seeds: &'a [Bytes<'a>],
}

impl New<'_> {
    /// Makes it, and tells the bump of its address.
    #[inline(never)]
    pub fn make(self, bump: &mut u8) -> Outcome {
        let New { payer, account, size, owner, program, seeds } = self;
        check_address(account, program, seeds, bump)?;
        if !account.owned_by(&SYSTEM) || !account.data().is_empty() {
            return Err(fault::ALREADY_EXISTS);
        }
        fund(payer, account, size, 0)?;

        let mut room = [bytes(from_ref(bump)); SEEDS + 1];
        for (to, from) in room.iter_mut().zip(seeds) {
            *to = *from;
        }
        let signer = &room[..=seeds.len()];

        let mut allocate = [0; 12];
        allocate[0] = ALLOCATE;
        allocate[4..].copy_from_slice(&(size as u64).to_le_bytes());
        sys::invoke(&SYSTEM, &[account.meta(SIGNS_WRITES)], &allocate, &[account.info_mut()], signer);

        let mut assign = [0; 36];
        assign[0] = ASSIGN;
        assign[4..].copy_from_slice(owner);
        sys::invoke(&SYSTEM, &[account.meta(SIGNS_WRITES)], &assign, &[account.info_mut()], signer);
        Ok(())
    }
}

/// Pays what `account` lacks to keep `len` bytes, and no less than `least`.
#[inline(never)]
fn fund(payer: &mut Account, account: &mut Account, len: usize, least: u64) -> Outcome {
    let mut needs = 0;
    sys::rent(len + sys::OVERHEAD, &mut needs)?;
    let amount = needs.saturating_sub(account.lamports()).max(least);
    if amount == 0 {
        return Ok(());
    }

    let mut transfer = [0; 12];
    transfer[0] = TRANSFER;
    transfer[4..].copy_from_slice(&amount.to_le_bytes());
    let metas = [payer.meta(SIGNS_WRITES), account.meta(WRITES)];
    sys::invoke(&SYSTEM, &metas, &transfer, &[payer.info_mut(), account.info_mut()], &[]);
    Ok(())
}

/// Whether an account is free of rent with that many lamports more. Where the
/// price is of an unknown kind, the runtime is left to judge.
#[inline(never)]
pub fn can_keep(account: &Account, more: u64) -> bool {
    let mut needs = 0;
    sys::rent(account.data().len() + sys::OVERHEAD, &mut needs).is_err() || account.lamports().saturating_add(more) >= needs
}

/// Makes a page without entries.
#[inline(never)]
pub fn page(payer: &mut Account, account: &mut Account, purse: &Key, index: u32, program: &Key) -> Outcome {
    let index_bytes = index.to_le_bytes();
    let seeds = [bytes(b"page"), bytes(purse), bytes(&index_bytes)];
    New { payer, account, size: size_of::<PageHeader>(), owner: program, program, seeds: &seeds }.make(&mut 0)?;
    Page::begin(account, purse, index);
    Ok(())
}

/// Grows a page by one entry of `owner`.
///
/// The payer pays for all of it, even where rent has fallen and the page has more
/// than it needs: that is what earlier payers get back.
#[inline(never)]
pub fn grow(payer: &mut Account, account: &mut Account, owner: &Key, number: u32) -> Outcome {
    let mut rent = 0;
    sys::rent(size_of::<Entry>(), &mut rent)?;
    fund(payer, account, account.data().len() + size_of::<Entry>(), rent)?;
    account.grow::<Entry>();

    let page = Page::open(account);
    page.header.count += 1; // at most PAGE_ENTRIES: each has another number, and its page follows from that
    if let Some(entry) = page.entries.last_mut() {
        entry.owner = *owner;
        entry.payer = *payer.key();
        entry.rent = rent;
        entry.number = number;
    }
    Ok(())
}
