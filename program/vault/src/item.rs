//! Items: tokens of supply one, each with an owner in the vault. Instructions 13
//! to 16, and the chunks that move items.
//!
//! An item has a record of its own, which the program makes with the deposit and
//! closes with the withdrawal. Requests, delays and the two paths of a withdrawal
//! are those of money.

use ed25519::{Key, same};

use crate::account::{Account, Input, READS, SIGNS, SIGNS_WRITES, WRITES};
use crate::chunk::Direction;
use crate::entry;
use crate::event;
use crate::fault::{self, Fault, Outcome};
use crate::layout::{Item, Vault};
use crate::make::{New, SYSTEM};
use crate::record::{self, Record};
use crate::sys::{Clock, bytes};
use crate::token::{self, Transfer};

/// One item of a chunk: who has it before the height, and who after it.
#[repr(C, packed)]
struct Move {
    mint: Key,
    before: Key,
    after: Key,
}

// SAFETY: packed, of arrays of bytes.
unsafe impl Record for Move {}

/// 13, deposit item. The owner may be any key, as that of an entry.
#[inline(never)]
pub fn deposit(input: Input) -> Outcome {
    let program = input.program;
    let owner: &Key = input.arguments()?;
    let [authority, vault_account, mint, account, tokens, source, token, system] =
        input.accounts.named([SIGNS_WRITES, WRITES, READS, WRITES, WRITES, WRITES, READS, READS])?;
    let (vault_key, item_key) = (vault_account.key(), account.key());
    let vault = Vault::of(vault_account, program)?;
    if !token::is_mint(mint) {
        return Err(fault::BAD_MINT);
    }
    if !mint.owned_by(token.key()) {
        return Err(fault::BAD_TOKEN_PROGRAM);
    }
    if !system.is(&SYSTEM) {
        return Err(fault::BAD_SYSTEM_PROGRAM);
    }
    token::check_item(mint)?;
    if token::is_frozen(source) {
        return Err(fault::ITEM_FROZEN);
    }

    let mut bump = 0;
    let seeds = [bytes(b"item"), bytes(vault_key), bytes(mint.key())];
    New { payer: authority, account, size: size_of::<Item>(), owner: program, program, seeds: &seeds }.make(&mut bump)?;
    let item = Item::new(account);
    item.vault = *vault_key;
    item.mint = *mint.key();
    item.owner = *owner;
    item.bump = bump;

    let tokens_seeds = [bytes(b"tokens"), bytes(item_key)];
    let size = token::account_size(mint);
    New { payer: authority, account: tokens, size, owner: token.key(), program, seeds: &tokens_seeds }.make(&mut 0)?;
    token::initialize(token.key(), tokens, mint, item_key);
    Transfer { program: token, from: source, mint, to: tokens, authority, amount: 1, further: &[], wallet: None, seeds: &[] }
        .run();
    event::item_deposited(vault, mint.key(), owner)
}

/// The item, if `owner` owns it.
#[inline(always)]
fn own<'a>(account: &'a mut Account, program: &Key, vault: &Key, owner: &Account) -> Result<&'a mut Item, Fault> {
    let item = Item::of(account, program, vault)?;
    match same(&item.owner, owner.key()) {
        true => Ok(item),
        false => Err(fault::NOT_OWNER),
    }
}

/// 14, request item.
///
/// Not once credits have begun: a height that is undone returns its items, and
/// the request of who had one meanwhile must not replace that of the owner.
#[inline(never)]
pub fn request(input: Input) -> Outcome {
    let program = input.program;
    input.arguments::<()>()?;
    let [owner, vault_account, account] = input.accounts.named([SIGNS, WRITES, WRITES])?;
    let vault_key = vault_account.key();
    let vault = Vault::of(vault_account, program)?;
    let item = own(account, program, vault_key, owner)?;
    if vault.credits_begun != 0 {
        return Err(fault::HEIGHT_PENDING);
    }

    let unlock = Clock::get().time().checked_add(vault.withdraw_delay).ok_or(fault::OVERFLOW)?;
    event::item_requested(vault, &item.mint, owner.key())?;
    item.requester = *owner.key();
    item.request_number = vault.event_number;
    item.unlock = unlock;
    Ok(())
}

/// 15, cancel item request.
#[inline(never)]
pub fn cancel(input: Input) -> Outcome {
    let program = input.program;
    input.arguments::<()>()?;
    let [owner, vault_account, account] = input.accounts.named([SIGNS, WRITES, WRITES])?;
    let vault_key = vault_account.key();
    let vault = Vault::of(vault_account, program)?;
    let item = own(account, program, vault_key, owner)?;
    if !item.is_requested() {
        return Err(fault::NO_REQUEST);
    }

    event::item_cancelled(vault, &item.mint, owner.key())?;
    item.requester = [0; 32];
    item.request_number = 0;
    item.unlock = 0;
    Ok(())
}

/// 16, withdraw item. The lamports of its two accounts go to the owner.
///
/// The token account needs no check: there is one unit, and the token program
/// takes it from no account but the one that has it.
#[inline(never)]
pub fn withdraw(input: Input) -> Outcome {
    let program = input.program;
    input.arguments::<()>()?;
    let [owner, vault_account, account, tokens, destination, mint, token] =
        input.accounts.named([SIGNS_WRITES, WRITES, WRITES, WRITES, WRITES, READS, READS])?;
    let vault_key = vault_account.key();
    let vault = Vault::of(vault_account, program)?;
    let item = own(account, program, vault_key, owner)?;
    if !mint.is(&item.mint) {
        return Err(fault::BAD_MINT);
    }
    if !mint.owned_by(token.key()) {
        return Err(fault::BAD_TOKEN_PROGRAM);
    }
    if !item.is_requested() {
        return Err(fault::NO_REQUEST);
    }
    let known = entry::acknowledged(vault, item.request_number);
    if !known {
        entry::check_due(vault, item.unlock)?;
    }

    let bump = [item.bump];
    let seeds = [bytes(b"item"), bytes(vault_key), bytes(mint.key()), bytes(&bump)];
    let authority = &*account;
    Transfer {
        program: token,
        from: tokens,
        mint,
        to: destination,
        authority,
        amount: 1,
        further: &[],
        wallet: None,
        seeds: &seeds,
    }
    .run();
    token::close(token.key(), tokens, owner, authority, &seeds);
    account.close(owner, &SYSTEM);

    if !known {
        vault.generation = vault.generation.checked_add(1).ok_or(fault::OVERFLOW)?;
    }
    event::item_withdrawn(vault, mint.key(), owner.key())?;
    if !known {
        vault.floor = vault.event_number;
    }
    Ok(())
}

/// A chunk of items, and the accounts over which it runs: as many as it has
/// moves, in their order.
pub struct Run<'a> {
    pub program: &'a Key,
    pub vault_key: &'a Key,
    pub items: &'a mut [Account],
    /// Kind, moves.
    pub chunk: &'a [u8],
    pub direction: Direction,
}

impl Run<'_> {
    #[inline(never)]
    pub fn run(self, vault: &Vault) -> Outcome {
        let Run { program, vault_key, items, chunk, direction } = self;
        let moves: &[Move] = record::list(&chunk[1..]).ok_or(fault::BAD_CHUNK)?;
        if moves.is_empty() {
            return Err(fault::BAD_CHUNK);
        }
        if moves.len() != items.len() {
            return Err(fault::BAD_ACCOUNTS);
        }

        for (account, step) in items.iter_mut().zip(moves) {
            let item = Item::of(account, program, vault_key)?;
            if !same(&item.mint, &step.mint) {
                return Err(fault::BAD_ITEM);
            }
            let (from, to) = match direction {
                Direction::Forwards => (&step.before, &step.after),
                Direction::Backwards => (&step.after, &step.before),
            };
            if !same(&item.owner, from) {
                return Err(fault::NOT_OWNER);
            }
            if direction == Direction::Forwards && item.is_requested() && item.request_number <= vault.pending.cut {
                return Err(fault::REQUESTED);
            }
            item.owner = *to;
        }
        Ok(())
    }
}
