package badline

// Addresses of the two ends, from an unroutable block.
const (
	StationAddress = "192.0.2.1"
	HubAddress     = "192.0.2.2"
)

const mtu = 1500
