package facts

// memoMap is a *sync.Map, whose generic code would be compiled in every package that uses Facts.
type memoMap interface {
	Load(key any) (value any, ok bool)
	LoadOrStore(key, value any) (actual any, loaded bool)
	Store(key, value any)
	Range(func(key, value any) bool)
	Clear()
}

// Memo returns the result of build, which must depend only on key and the rows of f. It keeps the result in
// memory for as long as f, but [Write] does not store it. Concurrent calls may each call build. The key must
// be comparable and of a type that the caller defines, and the caller must not modify the result.
func Memo[T any](f *Facts, key any, build func() T) T {
	if f.memos == nil {
		return build()
	}
	v, ok := f.memos.Load(key)
	if !ok {
		v, _ = f.memos.LoadOrStore(key, build())
	}
	return v.(T)
}
