package strictjson

import "testing"

func TestUnmarshal(t *testing.T) {
	var v struct{ N int }
	if err := Unmarshal([]byte(" {\"N\": 7}\r\n"), &v); err != nil || v.N != 7 {
		t.Errorf("Unmarshal = %+v, %v; want N = 7", v, err)
	}
	for _, in := range []string{``, `{"N":1`, `{"N":"1"}`, `{"M":1}`, `{} {}`, `{}}`, `{}]`, `{},`, `{} x`, `{} "`} {
		if Unmarshal([]byte(in), &v) == nil {
			t.Errorf("Unmarshal(%#q) succeeded", in)
		}
	}
}
