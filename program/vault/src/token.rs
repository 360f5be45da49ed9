//! The classic Token program and Token-2022, and no other: their accounts as
//! far as they are read here, and their instructions as far as they are called.
//! Both have the same bytes for all of it. What an extension of Token-2022 means
//! is for the founders to judge, not for this program.

use ed25519::{Key, same};

use crate::account::{Account, MAX_ACCOUNTS, READS, SIGNS, WRITES};
use crate::fault::{self, Outcome};
use crate::record;
use crate::sys::{self, Bytes, bytes};

pub const TOKEN: Key = [
    0x06, 0xdd, 0xf6, 0xe1, 0xd7, 0x65, 0xa1, 0x93, 0xd9, 0xcb, 0xe1, 0x46, 0xce, 0xeb, 0x79, 0xac, 0x1c, 0xb4, 0x85, 0xed, 0x5f,
    0x5b, 0x37, 0x91, 0x3a, 0x8c, 0xf5, 0x85, 0x7e, 0xff, 0x00, 0xa9,
];

pub const TOKEN_2022: Key = [
    0x06, 0xdd, 0xf6, 0xe1, 0xee, 0x75, 0x8f, 0xde, 0x18, 0x42, 0x5d, 0xbc, 0xe4, 0x6c, 0xcd, 0xda, 0xb6, 0x1a, 0xfc, 0x4d, 0x83,
    0xb9, 0x0d, 0x27, 0xfe, 0xbd, 0xf9, 0x28, 0xd8, 0xa1, 0x8b, 0xfc,
];

/// Metaplex Token Metadata, `metaqbxxUerdq28cj1RbAWkYQm3ybzjb6a8bt518x1s`. It is never called.
const TOKEN_METADATA: Key = [
    0x0b, 0x70, 0x65, 0xb1, 0xe3, 0xd1, 0x7c, 0x45, 0x38, 0x9d, 0x52, 0x7f, 0x6b, 0x04, 0xc3, 0xcd, 0x58, 0xb8, 0x6c, 0x73, 0x1a,
    0xa0, 0xfd, 0xb5, 0x49, 0xb6, 0xd1, 0xbc, 0x03, 0xf8, 0x29, 0x46,
];

const ACCOUNT_SIZE: usize = 165;
const MINT_SIZE: usize = 82;

/// Most accounts that a withdrawal hands on for a mint's transfer hook: as many
/// as an instruction has room for behind its own eight.
pub const MAX_FURTHER: usize = MAX_ACCOUNTS - 8;

/// The accounts of a transfer: from, mint, to and the authority.
const TRANSFER_ACCOUNTS: usize = 4;

/// Most accounts that a transfer has: its own, the further ones, the wallet and
/// the token program.
const MAX_INFOS: usize = TRANSFER_ACCOUNTS + MAX_FURTHER + 2;

// Offsets in a mint and in a token account.
const MINT_AUTHORITY: usize = 0;
const MINT_SUPPLY: usize = 36;
const MINT_DECIMALS: usize = 44;
const MINT_INITIALIZED: usize = 45;
const MINT_FREEZE_AUTHORITY: usize = 46;
const ACCOUNT_AMOUNT: usize = 64;
const ACCOUNT_STATE: usize = 108;
const ACCOUNT_DELEGATED: usize = 121;
const FROZEN: u8 = 2;

// An account of Token-2022 with extensions has its kind behind the size of a
// token account, whatever it is.
const KIND: usize = ACCOUNT_SIZE;
const KIND_MINT: u8 = 1;

// Behind the kind lie the extensions: type u16, length u16, value. A mint may get
// those of metadata and groups at any time, and they do nothing to its tokens.
const EXTENSION_HEAD: usize = 4;
const CLOSE_AUTHORITY: u16 = 3;
const METADATA_POINTER: u16 = 18;
const GROUP_MEMBER: u16 = 23;

// The program's instructions.
const APPROVE: u8 = 4;
const CLOSE_ACCOUNT: u8 = 9;
const TRANSFER_CHECKED: u8 = 12;
const INITIALIZE_ACCOUNT_3: u8 = 18;
const GET_ACCOUNT_DATA_SIZE: u8 = 21;

/// Whether the account is a mint of one of the two programs, ready for use.
#[inline(always)]
pub fn is_mint(account: &Account) -> bool {
    let data = account.data();
    if !has_decimals(account) || data[MINT_INITIALIZED] != 1 {
        return false;
    }
    match data.len() == MINT_SIZE {
        true => account.owned_by(&TOKEN) || account.owned_by(&TOKEN_2022),
        false => account.owned_by(&TOKEN_2022) && data.get(KIND) == Some(&KIND_MINT),
    }
}

/// Whether a mint is still there: the authority that an extension names can
/// close it once it has no supply.
#[inline(always)]
pub fn has_decimals(mint: &Account) -> bool {
    mint.data().len() >= MINT_SIZE
}

/// Checks that a mint can be an item's: one unit that cannot be divided, and no
/// key that can make another or hold it back.
///
/// The edition of Token Metadata is no such key. That program mints nothing where
/// there is a supply, and freezes only for a delegate, which an item's token
/// account never has. Its mints of Token-2022 can be closed, but not with a supply.
#[inline(never)]
pub fn check_item(mint: &Account) -> Outcome {
    let data = mint.data();
    if data[MINT_DECIMALS] != 0 {
        return Err(fault::ITEM_DECIMALS);
    }
    if u64::from_le_bytes(*record::read(&data[MINT_SUPPLY..])) != 1 {
        return Err(fault::ITEM_SUPPLY);
    }
    let has_minter = data[MINT_AUTHORITY] != 0;
    if has_minter && !is_edition(mint, MINT_AUTHORITY) {
        return Err(fault::ITEM_MINT_AUTHORITY);
    }
    if data[MINT_FREEZE_AUTHORITY] != 0 && !is_edition(mint, MINT_FREEZE_AUTHORITY) {
        return Err(fault::ITEM_FREEZE_AUTHORITY);
    }

    let mut rest = data.get(KIND + 1..).unwrap_or(&[]);
    while let Some(([kind_low, kind_high, low, high], value)) = rest.split_first_chunk::<EXTENSION_HEAD>() {
        let kind = u16::from_le_bytes([*kind_low, *kind_high]);
        if kind == 0 {
            break; // room without an extension
        }
        let of_edition = has_minter && kind == CLOSE_AUTHORITY;
        if !of_edition && !(METADATA_POINTER..=GROUP_MEMBER).contains(&kind) {
            return Err(fault::ITEM_EXTENSION);
        }
        rest = value.get(u16::from_le_bytes([*low, *high]) as usize..).unwrap_or(&[]);
    }
    Ok(())
}

/// Whether the authority at an offset of a mint is the address of its edition.
#[inline(never)]
fn is_edition(mint: &Account, authority: usize) -> bool {
    let seeds = [bytes(b"metadata"), bytes(&TOKEN_METADATA), bytes(mint.key()), bytes(b"edition")];
    let mut edition = [0; 32];
    if !sys::find(&seeds, &TOKEN_METADATA, &mut edition, &mut 0) {
        sys::stop()
    }
    same(&edition, record::read(&mint.data()[authority + 4..]))
}

/// Whether a token account is frozen.
#[inline(always)]
pub fn is_frozen(account: &Account) -> bool {
    account.data().get(ACCOUNT_STATE) == Some(&FROZEN)
}

/// Bytes that a token account of this mint needs: extensions of a mint may ask
/// for room in its accounts, and Token-2022 alone knows for how much.
#[inline(never)]
pub fn account_size(mint: &Account) -> usize {
    if mint.owned_by(&TOKEN) {
        return ACCOUNT_SIZE;
    }
    sys::invoke(&TOKEN_2022, &[mint.meta(READS)], &[GET_ACCOUNT_DATA_SIZE], &[mint.info()], &[]);
    sys::as_usize(sys::returned())
}

/// The balance of a token account that is known to be one.
#[inline(always)]
pub fn balance(account: &Account) -> u64 {
    u64::from_le_bytes(*record::read(&account.data()[ACCOUNT_AMOUNT..]))
}

/// What a purse of Token-2022 owes, from its token account.
///
/// A deposit may name the purse read-only, so the number is kept as the amount that
/// the purse has delegated to itself. No issuer can change that, and Token-2022
/// lowers it by each withdrawal.
#[inline(always)]
pub fn owed(account: &Account) -> u64 {
    u64::from_le_bytes(*record::read(&account.data()[ACCOUNT_DELEGATED..]))
}

/// Writes what [`owed`] reads.
#[inline(never)]
pub fn set_owed(account: &mut Account, purse: &Account, amount: u64, seeds: &[Bytes]) {
    let mut data = [0; 9];
    data[0] = APPROVE;
    data[1..].copy_from_slice(&amount.to_le_bytes());
    let metas = [account.meta(WRITES), purse.meta(READS), purse.meta(SIGNS)];
    sys::invoke(&TOKEN_2022, &metas, &data, &[account.info_mut(), purse.info()], seeds);
}

/// Makes the new account a token account of this program and authority.
#[inline(never)]
pub fn initialize(program: &Key, account: &mut Account, mint: &Account, authority: &Key) {
    let mut data = [0; 33];
    data[0] = INITIALIZE_ACCOUNT_3;
    data[1..].copy_from_slice(authority);
    let metas = [account.meta(WRITES), mint.meta(READS)];
    sys::invoke(program, &metas, &data, &[account.info_mut(), mint.info()], &[]);
}

/// Closes an empty token account; its lamports go to another.
#[inline(always)]
pub fn close(program: &Key, account: &mut Account, to: &mut Account, authority: &Account, seeds: &[Bytes]) {
    let metas = [account.meta(WRITES), to.meta(WRITES), authority.meta(SIGNS)];
    sys::invoke(program, &metas, &[CLOSE_ACCOUNT], &[account.info_mut(), to.info_mut(), authority.info()], seeds);
}

/// A transfer from one token account to another.
pub struct Transfer<'a> {
    pub program: &'a Account,
    pub from: &'a mut Account,
    pub mint: &'a Account,
    pub to: &'a mut Account,
    pub authority: &'a Account,
    pub amount: u64,
    /// What a transfer hook of the mint needs, at most [`MAX_FURTHER`], and the
    /// wallet that withdraws, which it may ask for too. None of them signs here.
    pub further: &'a [Account],
    pub wallet: Option<&'a Account>,
    /// Of the authority's address, where the program itself signs.
    pub seeds: &'a [Bytes<'a>],
}

impl Transfer<'_> {
    /// Moves the tokens with the mint's decimals.
    #[inline(never)]
    pub fn run(self) {
        let mut data = [0; 10];
        data[0] = TRANSFER_CHECKED;
        data[1..9].copy_from_slice(&self.amount.to_le_bytes());
        data[9] = self.mint.data()[MINT_DECIMALS];

        let repeated = [self.mint, self.from, self.to, self.authority].map(Account::meta_unsigned);
        let mut metas = [self.mint.meta(READS); MAX_INFOS + TRANSFER_ACCOUNTS];
        let mut infos = [self.mint.info(); MAX_INFOS];
        metas[0] = self.from.meta(WRITES);
        infos[0] = self.from.info_mut();
        metas[2] = self.to.meta(WRITES);
        infos[2] = self.to.info_mut();
        metas[3] = self.authority.meta(SIGNS);
        infos[3] = self.authority.info();

        // Token-2022 looks for what a hook asks for only behind the four, and a
        // withdrawal cannot name an account twice: its own are repeated here.
        let (mut len, mut more) = (TRANSFER_ACCOUNTS, 0);
        if let Some(wallet) = self.wallet {
            for account in self.further.iter().chain([wallet, self.program]) {
                metas[len] = account.meta_unsigned();
                infos[len] = account.info();
                len += 1;
            }
            for meta in repeated {
                metas[len + more] = meta;
                more += 1;
            }
        }
        sys::invoke(self.program.key(), &metas[..len + more], &data, &infos[..len], self.seeds);
    }
}
