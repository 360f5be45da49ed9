extends: [recommended]
rules:
  # The response "default" of each operation describes its errors, whatever their status.
  operation-4xx-response: off
  # RoundEvent and PeerEvent are what /api/events sends; OpenAPI 3.1 has no way to refer to the shape of a server-sent event.
  no-unused-components: off
