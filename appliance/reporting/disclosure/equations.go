package disclosure

import (
	"cmp"
	"slices"
)

// prime is the modulus of all coefficients. Equations with small integer coefficients have the same rank modulo
// prime as over the rationals, unless prime divides a determinant.
const prime = 1<<31 - 1

// A term is a variable with its coefficient.
type term struct {
	variable    int32
	coefficient uint32
}

// A form is a sum of terms. A reduced form has no zero coefficient and is in ascending order of variables.
type form []term

// equations holds homogeneous linear equations, each solved for its lowest variable.
type equations struct {
	values []form // by variable: its value in higher variables; nil if the variable is free
	stack  form
	work   *int64 // see maxWork
}

func newEquations(variables int, work *int64) *equations {
	return &equations{values: make([]form, variables), work: work}
}

// reduce returns f as a reduced form in the free variables. The result is empty, but not nil, if the equations
// imply that f is zero.
func (e *equations) reduce(f form) form {
	isSolved := func(t term) bool { return e.values[t.variable] != nil }
	for _, t := range f {
		if slices.ContainsFunc(e.values[t.variable], isSolved) {
			e.values[t.variable] = e.reduce(e.values[t.variable])
		}
	}
	all := e.stack[:0]
	for _, t := range f {
		if !isSolved(t) {
			all = append(all, t)
		}
		for _, u := range e.values[t.variable] {
			all = append(all, term{u.variable, multiply(t.coefficient, u.coefficient)})
		}
	}
	e.stack, *e.work = all, *e.work+int64(len(all))
	slices.SortFunc(all, func(a, b term) int { return cmp.Compare(a.variable, b.variable) })
	sum := all[:0]
	for _, t := range all {
		if last := len(sum) - 1; last < 0 || sum[last].variable != t.variable {
			sum = append(sum, t)
		} else if sum[last].coefficient = (sum[last].coefficient + t.coefficient) % prime; sum[last].coefficient == 0 {
			sum = sum[:last]
		}
	}
	return append(form{}, sum...)
}

// add adds the equation f = 0, and reports whether the others did not imply it.
func (e *equations) add(f form) bool {
	if f = e.reduce(f); len(f) == 0 {
		return false
	}
	factor := prime - inverse(f[0].coefficient)
	for i := 1; i < len(f); i++ {
		f[i].coefficient = multiply(f[i].coefficient, factor)
	}
	e.values[f[0].variable], *e.work = f[1:], *e.work+costOfTerm*int64(len(f))
	return true
}

func multiply(a, b uint32) uint32 { return uint32(uint64(a) * uint64(b) % prime) }

// inverse returns a to the power of prime-2.
func inverse(a uint32) uint32 {
	power := uint32(1)
	for n := prime - 2; n > 0; n, a = n/2, multiply(a, a) {
		if n%2 == 1 {
			power = multiply(power, a)
		}
	}
	return power
}
