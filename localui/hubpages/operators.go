package hubpages

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/localui"
)

// operator is who a login of the hub is: a login with an account, no more.
func (h *hubPages) operator(_ context.Context, number uint32, login string) (population.User, error) {
	return population.User{Number: number, Login: login, Name: login, Role: population.RoleHead}, nil
}

func (h *hubPages) foundOperator(ctx context.Context, f localui.FirstAccount) error {
	return h.Auth.Add(ctx, 1, f.Login, f.Password)
}

// operatorsBody is who may use this node's pages.
type operatorsBody struct {
	Logins []localui.UserLine
	Login  string
	Error  string
	Done   bool
	Min    int
}

func (h *hubPages) operators(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	return h.operatorsShow(w, v, http.StatusOK, operatorsBody{Done: r.URL.Query().Get("xong") != ""})
}

func (h *hubPages) operatorsShow(w http.ResponseWriter, v *localui.Visit, status int, b operatorsBody) error {
	b.Min = auth.MinPassword
	for login, n := range h.Auth.Logins() {
		b.Logins = append(b.Logins, localui.UserLine{Number: n, Login: login, Self: n == v.User.Number})
	}
	localui.SortUsers(b.Logins)
	return h.Show(w, v, status, "operators", v.Text("menu.operators"), b)
}

// operatorSet makes an operator, or gives one a new password.
func (h *hubPages) operatorSet(w http.ResponseWriter, r *http.Request, v *localui.Visit) error {
	b := operatorsBody{Login: strings.ToLower(strings.TrimSpace(r.PostForm.Get("login")))}
	password := r.PostForm.Get("password")
	b.Error = v.PasswordFault(password)
	if b.Error == "" && !plainLogin(b.Login) {
		b.Error = v.Text("operators.login_bad")
	}
	if b.Error != "" {
		return h.operatorsShow(w, v, http.StatusUnprocessableEntity, b)
	}
	number := uint32(1)
	for _, n := range h.Auth.Logins() {
		number = max(number, n+1)
	}
	err := h.Auth.Add(r.Context(), number, b.Login, password)
	if errors.Is(err, auth.ErrTaken) {
		err = h.Auth.SetPassword(r.Context(), b.Login, password)
	}
	if err != nil {
		return err
	}
	http.Redirect(w, r, "/nguoi-dung?xong=1", http.StatusSeeOther)
	return nil
}

// plainLogin: what the book of a station asks of a login, asked here too.
func plainLogin(login string) bool {
	for _, r := range login {
		if (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '.' && r != '-' {
			return false
		}
	}
	return login != "" && len(login) <= 40
}
