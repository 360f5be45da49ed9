//! How a height ends: settled or dropped.

use ed25519::Key;

use crate::event;
use crate::fault::{self, Outcome};
use crate::layout::Vault;
use crate::sys::Clock;

/// The vault rests after a height for a quarter of the time that the height
/// was pending, at least. A committee cannot keep it busy for good.
const REST_SHARE: u64 = 4;

/// Slots that the vault rests whatever the gap. A height may end late in one
/// slot and the next begin early in another, so only the one between is free.
const LEAST_REST: u64 = 2;

/// The height is done; the next may come.
#[inline(never)]
pub fn settle(vault: &mut Vault, height: u64, digest: &Key) -> Outcome {
    vault.height = height;
    vault.last_digest = *digest;
    event::settled(vault)?;
    end(vault);
    Ok(())
}

/// The pending height is given up. No header of its generation can be
/// certified any more.
#[inline(never)]
pub fn drop(vault: &mut Vault) -> Outcome {
    vault.generation = vault.generation.checked_add(1).ok_or(fault::OVERFLOW)?;
    event::dropped(vault)?;
    end(vault);
    Ok(())
}

#[inline(always)]
fn end(vault: &mut Vault) {
    let slot = Clock::get().slot;
    vault.floor = vault.event_number;
    vault.next_slot = next_slot(slot, vault.gap, (vault.is_pending != 0).then_some(vault.pending.since_slot));
    vault.clear_pending();
}

/// The first slot for the next height after one that ends in `slot` and was
/// pending since another, or never.
#[inline(always)]
fn next_slot(slot: u64, gap: u32, since: Option<u64>) -> u64 {
    let held = since.map_or(0, |first| slot.saturating_sub(first));
    slot.saturating_add(held.div_ceil(REST_SHARE).max(u64::from(gap)).max(LEAST_REST))
}

#[cfg(test)]
mod tests {
    use super::next_slot;

    #[test]
    fn the_rest_is_the_gap_or_a_quarter_of_the_height() {
        for (slot, gap, since, want) in [
            (1000, 3, None, 1003),
            (1000, 3, Some(1000), 1003),
            (1000, 3, Some(988), 1003),
            (1000, 3, Some(987), 1004),
            (1000, 0, Some(1000), 1002),
            (1000, 1, None, 1002),
            (1000, 1, Some(991), 1003),
            (1000, 250, Some(0), 1250),
            (1000, 249, Some(0), 1250),
            (u64::MAX, 1, None, u64::MAX),
        ] {
            let got = next_slot(slot, gap, since);
            assert_eq!(got, want, "height since {since:?} ends in slot {slot}, gap {gap}");
        }
    }
}
