package stations

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"

	"tramxa/replication/docstore"
	"tramxa/replication/downlink"
	"tramxa/replication/enrolment"
	"tramxa/replication/fsm"
	"tramxa/replication/hub"
	"tramxa/replication/province/staff"
)

var (
	errAddress = refusal("Địa chỉ không hợp lệ. Viết tên máy và cổng, như dan-so.tinh.example:443 hoặc 203.0.113.7:8492.",
		"invalid address; write a host and a port, like dan-so.tinh.example:443 or 203.0.113.7:8492")
	errAddresses = refusal(fmt.Sprintf("Chỉ ghi tối đa %d địa chỉ. Trạm vẫn giữ các địa chỉ cũ.", downlink.MaxPublicAddresses),
		fmt.Sprintf("give at most %d addresses; stations keep the former ones anyway", downlink.MaxPublicAddresses))
)

// Addresses returns the addresses at which stations reach the hub.
func (o *Service) Addresses() []string {
	list, _ := o.Hub.Addresses()
	return list
}

// SetAddresses replaces the hub's public addresses with those in text, which are separated by commas or
// spaces. If there is none, the hub gives out its nodes' addresses again.
func SetAddresses(ctx context.Context, h *hub.Hub, by staff.Actor, text string) error {
	list, err := enrolment.ParseAddresses(strings.ToLower(text))
	if err != nil || slices.ContainsFunc(list, isUnreachable) {
		return errAddress
	}
	if list = enrolment.MergeAddresses(list); len(list) > downlink.MaxPublicAddresses {
		return errAddresses
	}
	h.CatchUp(ctx)
	return by.Change(ctx, h, "addresses.set", func(v *fsm.View, about *string) ([]docstore.Edit, error) {
		doc, err := downlink.Addresses.Collection.Get(v, hub.StationDocumentKey)
		if err != nil || slices.Equal(doc.Value.List, list) {
			return nil, err
		}
		*about = strings.Join(list, ", ")
		doc.Value = downlink.PublicAddresses{List: list, Serial: max(h.Now().Unix(), doc.Value.Serial+1)}
		err = h.SignAddresses(&doc.Value)
		return []docstore.Edit{downlink.Addresses.Collection.Put(doc)}, err
	})
}

// isUnreachable reports whether a valid host:port can name no server, as 0.0.0.0 and 203.0.113.777 cannot.
func isUnreachable(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	if ip := net.ParseIP(host); ip != nil {
		return ip.IsUnspecified() || ip.IsMulticast()
	}
	return strings.Trim(host, "0123456789.") == "" || strings.Contains(host, "..")
}
