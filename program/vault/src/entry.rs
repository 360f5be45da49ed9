//! Instructions 3 to 6, 12 and 17: what goes into an entry and out of it by its
//! owner's hand, who else may move it in the network, and its end.

use ed25519::{Key, same};

use crate::account::{Account, Accounts, Input, READS, SIGNS, SIGNS_WRITES, WRITES};
use crate::event::{self, Delegation};
use crate::fault::{self, Fault, Outcome};
use crate::layout::{EVERYTHING, Entry, Page, Purse, Vault};
use crate::make;
use crate::record::Record;
use crate::sys::{Bytes, Clock, bytes};
use crate::token::{self, Transfer};

/// The arguments of deposit and request withdrawal.
#[repr(C, packed)]
struct Amount {
    entry: u32,
    amount: u64,
}

/// The arguments of a deposit that names the owner of the entry.
#[repr(C, packed)]
struct OwnedAmount {
    amount: Amount,
    owner: Key,
}

/// The argument of cancel request, withdraw and close entry.
#[repr(C, packed)]
struct Number {
    entry: u32,
}

/// The arguments of delegate.
#[repr(C, packed)]
struct Delegated {
    entry: u32,
    delegation: Delegation,
}

// SAFETY: packed, of integers alone.
unsafe impl Record for Amount {}

// SAFETY: packed, of another record and bytes.
unsafe impl Record for OwnedAmount {}

// SAFETY: packed, of an integer and bytes.
unsafe impl Record for Delegated {}

// SAFETY: packed, of an integer alone.
unsafe impl Record for Number {}

/// Where an entry lies: the accounts that all of these instructions have.
struct Place<'a> {
    vault: &'a mut Vault,
    purse: &'a Purse,
    page: Page<'a>,
}

impl<'a> Place<'a> {
    #[inline(always)]
    fn of(
        program: &Key,
        vault_account: &'a mut Account,
        purse_account: &'a Account,
        page_account: &'a mut Account,
    ) -> Result<Place<'a>, Fault> {
        let (vault_key, purse_key) = (vault_account.key(), purse_account.key());
        let vault = Vault::of(vault_account, program)?;
        let purse = Purse::of(purse_account, program, vault_key)?;
        let page = Page::of(page_account, program, purse_key)?;
        Ok(Place { vault, purse, page })
    }

    /// Checks the accounts that a transfer of tokens needs.
    #[inline(always)]
    fn check_tokens(&self, tokens: &Account, mint: &Account, program: &Account) -> Outcome {
        if !tokens.is(&self.purse.tokens) {
            return Err(fault::BAD_TOKEN_ACCOUNT);
        }
        if !mint.is(&self.purse.mint) || !token::has_decimals(mint) {
            return Err(fault::BAD_MINT);
        }
        if !tokens.owned_by(program.key()) {
            return Err(fault::BAD_TOKEN_PROGRAM);
        }
        Ok(())
    }
}

/// The entry, if `owner` owns it.
#[inline(always)]
fn own_entry<'a>(page: Page<'a>, number: u32, owner: &Key) -> Result<&'a mut Entry, Fault> {
    let entry = page.entry(number)?;
    match same(&entry.owner, owner) {
        true => Ok(entry),
        false => Err(fault::NOT_OWNER),
    }
}

/// The seeds with which the program signs for a purse.
#[inline(always)]
fn purse_seeds<'a>(vault: &'a Key, purse: &'a Purse) -> [Bytes<'a>; 4] {
    [bytes(b"purse"), bytes(vault), bytes(&purse.mint), bytes(core::slice::from_ref(&purse.bump))]
}

/// 3, deposit. It may name the owner that the entry must have.
///
/// A purse never owes more than 2^64 - 1, so no chunk can overflow, forwards or
/// backwards. The classic Token program sees to that: a purse has all that it
/// owes. An issuer of Token-2022 may take tokens out, so there it is counted.
#[inline(never)]
pub fn deposit(input: Input) -> Outcome {
    let program = input.program;
    let (&Amount { entry: number, amount }, owner) = match input.arguments::<OwnedAmount>() {
        Ok(named) => (&named.amount, Some(&named.owner)),
        Err(_) => (input.arguments()?, None),
    };
    let [authority, vault_account, purse_account, page_account, source, tokens, mint, token] =
        input.accounts.named([SIGNS, WRITES, READS, WRITES, WRITES, WRITES, READS, READS])?;
    let vault_key = vault_account.key();
    let place = Place::of(program, vault_account, purse_account, page_account)?;
    place.check_tokens(tokens, mint, token)?;
    if amount == 0 {
        return Err(fault::ZERO_AMOUNT);
    }
    let entry = place.page.entry(number)?;
    if owner.is_some_and(|key| !same(key, &entry.owner)) {
        return Err(fault::NOT_OWNER);
    }

    let before = token::balance(tokens);
    Transfer { program: token, from: source, mint, to: tokens, authority, amount, further: &[], wallet: None, seeds: &[] }.run();
    if token::balance(tokens).wrapping_sub(before) != amount {
        return Err(fault::TRANSFER_FEE);
    }

    if token.is(&token::TOKEN_2022) {
        let owed = token::owed(tokens).checked_add(amount).ok_or(fault::OVERFLOW)?;
        token::set_owed(tokens, purse_account, owed, &purse_seeds(vault_key, place.purse));
    }
    entry.available = entry.available.checked_add(amount).ok_or(fault::OVERFLOW)?;
    event::deposit(place.vault, mint.key(), number, amount)
}

/// 4, request withdrawal.
#[inline(never)]
pub fn request(input: Input) -> Outcome {
    let program = input.program;
    let &Amount { entry: number, amount } = input.arguments()?;
    let [owner, vault_account, purse_account, page_account] = input.accounts.named([SIGNS, WRITES, READS, WRITES])?;
    let Place { vault, purse, page } = Place::of(program, vault_account, purse_account, page_account)?;
    if amount == 0 {
        return Err(fault::ZERO_AMOUNT);
    }
    let entry = own_entry(page, number, owner.key())?;

    let unlock = Clock::get().time().checked_add(vault.withdraw_delay).ok_or(fault::OVERFLOW)?;
    event::request(vault, &purse.mint, number, amount)?;
    entry.requested = amount;
    entry.request_number = vault.event_number;
    entry.unlock = unlock;
    Ok(())
}

#[inline(always)]
fn clear_request(entry: &mut Entry) {
    entry.requested = 0;
    entry.request_number = 0;
    entry.unlock = 0;
}

/// 5, cancel request.
#[inline(never)]
pub fn cancel(input: Input) -> Outcome {
    let program = input.program;
    let &Number { entry: number } = input.arguments()?;
    let [owner, vault_account, purse_account, page_account] = input.accounts.named([SIGNS, WRITES, READS, WRITES])?;
    let Place { vault, purse, page } = Place::of(program, vault_account, purse_account, page_account)?;
    let entry = own_entry(page, number, owner.key())?;
    if entry.requested == 0 {
        return Err(fault::NO_REQUEST);
    }

    clear_request(entry);
    event::cancel(vault, &purse.mint, number)
}

/// 6, withdraw.
///
/// Two paths. A request that every header of now and later has to know may be
/// paid at once. One that a header may have been decided without is paid only
/// after its delay, and then a new generation begins: such a header cannot be
/// certified any more.
///
/// A request of everything stays, so that what arrives meanwhile cannot keep the
/// owner from closing the entry.
///
/// Accounts behind the eight go to the token program: a mint may have a transfer
/// hook by now, and that must not keep its tokens here.
#[inline(never)]
pub fn withdraw(input: Input) -> Outcome {
    let program = input.program;
    let &Number { entry: number } = input.arguments()?;
    let ([owner, vault_account, purse_account, page_account, tokens, destination, mint, token], further) =
        input.accounts.leading([SIGNS, WRITES, READS, WRITES, WRITES, WRITES, READS, READS])?;
    let vault_key = vault_account.key();
    let place = Place::of(program, vault_account, purse_account, page_account)?;
    place.check_tokens(tokens, mint, token)?;
    let Place { vault, purse, page } = place;
    let entry = own_entry(page, number, owner.key())?;
    if entry.requested == 0 {
        return Err(fault::NO_REQUEST);
    }

    let known = acknowledged(vault, entry.request_number);
    if !known {
        check_due(vault, entry.unlock)?;
    }
    let paid = entry.requested.min(entry.available);
    if paid == 0 {
        return Err(fault::NOTHING_TO_WITHDRAW);
    }

    let seeds = purse_seeds(vault_key, purse);
    let wallet = if further.is_empty() { None } else { Some(&*owner) };
    Transfer {
        program: token,
        from: tokens,
        mint,
        to: destination,
        authority: purse_account,
        amount: paid,
        further,
        wallet,
        seeds: &seeds,
    }
    .run();
    entry.available -= paid; // no more than was available
    if entry.requested != EVERYTHING {
        clear_request(entry);
    }

    if !known {
        vault.generation = vault.generation.checked_add(1).ok_or(fault::OVERFLOW)?;
    }
    event::withdraw(vault, mint.key(), number, paid)?;
    if !known {
        vault.floor = vault.event_number;
    }
    Ok(())
}

/// Whether every header that can settle from now on knows the request.
#[inline(always)]
pub fn acknowledged(vault: &Vault, request_number: u64) -> bool {
    let seen = match vault.is_pending {
        0 => vault.floor,
        _ => vault.pending.cut,
    };
    request_number <= seen && vault.credits_begun == 0
}

/// Checks that a request which a header may not know can be paid now.
#[inline(always)]
pub fn check_due(vault: &Vault, unlock: u64) -> Outcome {
    if vault.is_pending != 0 {
        return Err(fault::HEIGHT_PENDING);
    }
    if Clock::get().time() < unlock {
        return Err(fault::LOCKED);
    }
    Ok(())
}

/// 12, delegate. Nothing in the vault changes but the event chain: the event
/// opens a session in the network, or revokes one. So an owner that cannot sign
/// a text, because it is an address of a program, can let a key act for it.
#[inline(never)]
pub fn delegate(input: Input) -> Outcome {
    let program = input.program;
    let &Delegated { entry: number, ref delegation } = input.arguments()?;
    let [owner, vault_account, purse_account, page_account] = input.accounts.named([SIGNS, WRITES, READS, READS])?;
    let Place { vault, purse, page } = Place::of(program, vault_account, purse_account, page_account)?;
    own_entry(page, number, owner.key())?;
    event::delegated(vault, &purse.mint, number, delegation)
}

/// 17, close entry. The rent goes back to who paid it: an account behind the
/// four, or the owner. An account that could not exist with it would make the
/// runtime refuse the transaction: then the owner gets it, or else the page keeps it.
///
/// The request of everything and the two paths of a withdrawal make sure that no
/// header which can settle from now on moves the entry. Its number is not given
/// out again, so that a late deposit finds no other owner.
#[inline(never)]
pub fn close(input: Input) -> Outcome {
    let program = input.program;
    let &Number { entry: number } = input.arguments()?;
    if input.accounts.0.len() > 5 {
        return Err(fault::BAD_ACCOUNTS);
    }
    let ([owner, vault_account, purse_account, page_account], further) =
        input.accounts.leading([SIGNS_WRITES, WRITES, READS, WRITES])?;
    let owner_key = owner.key();
    let other = if further.is_empty() { None } else { Some(Accounts(further).writable()?.0) };
    let payer = other.as_deref().unwrap_or(owner);
    let Place { vault, purse, page } = Place::of(program, vault_account, purse_account, page_account)?;
    let entry = own_entry(page, number, owner_key)?;
    if entry.requested != EVERYTHING {
        return Err(fault::NO_REQUEST);
    }

    let known = acknowledged(vault, entry.request_number);
    if !known {
        check_due(vault, entry.unlock)?;
    }
    if entry.available != 0 || number == 0 {
        return Err(fault::NOT_EMPTY);
    }
    if !payer.is(&entry.payer) {
        return Err(fault::BAD_PAYER);
    }
    let rent = entry.rent;

    if !known {
        vault.generation = vault.generation.checked_add(1).ok_or(fault::OVERFLOW)?;
    }
    event::closed(vault, &purse.mint, number)?;
    if !known {
        vault.floor = vault.event_number;
    }
    Page::remove(page_account, number)?;
    match other {
        Some(opener) if make::can_keep(opener, rent) => page_account.pay(opener, rent),
        _ if make::can_keep(owner, rent) => page_account.pay(owner, rent),
        _ => {}
    }
    Ok(())
}
