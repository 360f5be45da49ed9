"""A node could keep a spare approval, and renew its key with it later."""

import dataclasses
import time
import unittest
from unittest import mock

from paradox import Status, _owner
from paradox.sessions import Session


class SpareApprovals(unittest.TestCase):
    def test_one_is_withheld_if_its_key_gets_a_session_while_room_is_made(self):
        now = int(time.time())
        spent = [Session(f"key {k}", "mint", 10, 10, now + 3600, ("pay",), False, "") for k in range(16)]
        later = [*spent[1:], dataclasses.replace(spent[0], key="game", used=0)]
        owner = _owner.Owner(mock.Mock(submit=lambda _: ["revoke"], _ask=lambda _: {}), mock.Mock())

        with (
            mock.patch.object(_owner.Owner, "changes", side_effect=[(spent, [], []), (later, [], [])]),
            mock.patch.object(_owner.Owner, "_settles"),
            mock.patch.object(_owner, "state_of", return_value=""),
            self.assertRaisesRegex(_owner.WithheldError, "session_exists"),
        ):
            owner._make_room({"from": "alice", "to": "game", "mint": "mint", "created": now})


class RepeatedOpenings(unittest.TestCase):
    def test_an_expired_one_is_not_continued(self):
        """A node can list an expired opening as pending until it next sweeps its pool."""
        first = {"to": "game", "mint": "mint", "created": 0, "expires": 3600}
        opens = [_owner.Shown(Status("id", "pending"), first)]
        owner = _owner.Owner(mock.Mock(), mock.Mock())

        with mock.patch.object(_owner.Owner, "changes", return_value=([], opens, [])):
            for later, want in ((3599, first), (3600, None)):
                self.assertEqual(owner.repeated({**first, "created": later, "expires": later + 3600}), want)
