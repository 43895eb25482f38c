package pagekit

import (
	"tramxa/appliance/register"
	"tramxa/localui"
)

// Todo is a pending task with a link to its page. The home page and the signing page list them.
type Todo struct {
	Text, Href string
	Warn       bool // the figures are wrong until the task is done
}

// TodoFunc returns the pending tasks of one feature.
type TodoFunc func(v *localui.Visit, book *register.View) ([]Todo, error)

// CollectTodos calls each source in order and concatenates the results.
func CollectTodos(v *localui.Visit, book *register.View, sources ...TodoFunc) ([]Todo, error) {
	var all []Todo
	for _, source := range sources {
		lines, err := source(v, book)
		if err != nil {
			return nil, err
		}
		all = append(all, lines...)
	}
	return all, nil
}

// CountTodo returns a to-do line with the text for the locale key and the count n, or nil if n is 0.
func CountTodo(w localui.Localizer, key string, n int, href string) []Todo {
	if n == 0 {
		return nil
	}
	return []Todo{{Text: w.Text(key, "n", w.Num(n)), Href: href}}
}
