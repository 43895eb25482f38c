// Package networks holds only tests. They run a hub and a station in network namespaces of their own,
// with nftables, dnsmasq, squid and nginx between them, and need root.
package networks
