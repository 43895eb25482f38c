package importer

import (
	"reflect"
	"testing"
)

// fill sets every field of v, recursively, to a nonzero value.
func fill(v reflect.Value, n *int) {
	*n++
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				fill(v.Field(i), n)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range 2 {
			fill(v.Index(i), n)
		}
	case reflect.String:
		v.SetString("Đỗ " + string(rune('a'+*n%26)))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		v.SetInt(int64(1 + *n%100))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(uint64(1 + *n%100))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	default:
		panic("a kind that the test does not know: " + v.Kind().String())
	}
}

func TestPackRoundTrip(t *testing.T) {
	want := make([]Household, packedAtOnce+3)
	for i, n := 1, 0; i < len(want); i++ { // the first is empty
		fill(reflect.ValueOf(&want[i]).Elem(), &n)
		want[i].moved, want[i].headGone = i%2 == 0, i%3 == 0
	}
	b := &Book{Households: append([]Household(nil), want...)}
	for range 2 {
		if err := b.pack(); err != nil {
			t.Fatal(err)
		}
		if len(b.Households) != 0 || len(b.packed) != 2 {
			t.Fatalf("%d households, %d packs", len(b.Households), len(b.packed))
		}
		b.open()
		if !reflect.DeepEqual(b.Households, want) {
			t.Fatal("they are not what they were")
		}
	}
}
