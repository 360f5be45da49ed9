"""Opens the pool in each worker."""

from prizes import own_pool

control_socket_disable = True  # It would stay in the user's home.


def post_fork(_server: object, _worker: object) -> None:
    own_pool.open()
