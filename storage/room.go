package storage

import (
	"errors"
	"time"
)

// roomPoll is how often a write that waits for space measures the volume.
const roomPoll = 250 * time.Millisecond

// CheckRoom measures the volume, and returns ErrDiskFull if the store refuses writes.
func (s *Store) CheckRoom() error { return s.space.measure() }

// CanOpen reports whether the volume of a directory has the free space that Open needs with the default options.
// If that cannot be measured, it reports true, and Open names the cause.
func CanOpen(dir string) bool {
	room := newFreeSpace(dir, Options{}.withDefaults(dir))
	err := room.measure()

	return !errors.Is(err, ErrDiskFull) || room.freeable(err)
}

// CheckVolume returns ErrDiskFull if a store in a directory would refuse writes with the default options.
func CheckVolume(dir string) error { return newFreeSpace(dir, Options{}.withDefaults(dir)).measure() }

// admitWrite is CheckRoom for a write, which has more rights before Options.Started.
func (s *Store) admitWrite() error {
	err := s.CheckRoom()

	for isFirst := true; errors.Is(err, ErrDiskFull) && s.isStarting(); isFirst = false {
		if s.space.freeable(err) {
			return nil
		}

		if isFirst {
			s.log.Error("the start waits for room", "error", err)
		}

		select {
		case <-s.opts.Started:
		case <-time.After(roomPoll):
		}

		err = s.CheckRoom()
	}

	return err
}

func (s *Store) isStarting() bool {
	select {
	case <-s.opts.Started:
		return false
	default:
		return s.opts.Started != nil
	}
}
