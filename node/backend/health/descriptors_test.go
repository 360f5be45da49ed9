package health

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

func TestDescriptorsCheck(t *testing.T) {
	for _, c := range []struct {
		open  int
		limit uint64
		err   error
		want  wire.HealthState
	}{
		{100, 1024, nil, wire.Healthy},
		{819, 1024, nil, wire.Healthy},
		{820, 1024, nil, wire.Degraded},
		{0, 1024, fmt.Errorf("counting: %w", syscall.EMFILE), wire.Unhealthy},
		{0, 1024, fmt.Errorf("counting: %w", syscall.ENOSYS), wire.Healthy},
	} {
		got := rateDescriptors(c.open, c.limit, c.err)

		if got.Status != c.want || (got.Remedy == "") != (c.want == wire.Healthy) {
			t.Errorf("%d of %d, %v: got %+v, want %s, with a remedy where it is not healthy", c.open, c.limit, c.err, got,
				c.want)
		}
	}
}
