package figures

import (
	"context"

	"tramxa/appliance/reporting/geo"
	"tramxa/replication/docstore"
)

// SetProvinceOutlines stores, at the nation, the outlines of a province's communes as its hub has sent
// them, and the province's outline, which encloses them.
func SetProvinceOutlines(ctx context.Context, store docstore.Store, province string, communes []geo.Shape) error {
	outline := geo.Enclose(province, communes)
	if outline.Rings == nil {
		return nil
	}
	if err := docstore.Write(ctx, store, scopeOutlines.Set(communesKey+province, communes)); err != nil {
		return err
	}
	_, err := addScopeOutlines(ctx, store, provincesKey, []geo.Shape{outline}, 1)
	return err
}
