package commands

import (
	"context"
	"fmt"
	"io"

	"tramxa/appliance/access"
	"tramxa/appliance/auth"
	"tramxa/appliance/population"
	"tramxa/appliance/recovery/headreset"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/appliance/users"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

// Users serves 'station user'.
type Users struct {
	Book
	Auth      *auth.Auth
	HeadReset *headreset.Resetter
}

// userCommand is 'station user'.
var userCommand = op.Op{Use: "user", Short: "Manage the station's users",
	Long: "add and reset read the password from standard input and print JSON, except to a terminal. Common passwords are rejected.",
	Sub: []op.Op{{
		Use: "list", Short: "List the users", Example: "--dir station", Route: "GET /v1/users",
		Action: op.Do(Users.listUsers, op.Table(showUsers)),
	}, {
		Use: "add LOGIN", Short: "Add a user; reads the password from standard input", Example: "lan --name 'Trần Thị Lan' --role head --dir station < password.txt",
		Route: "POST /v1/users", JSONBody: true, PipesJSON: true, Action: op.Do(Users.addUser, showUserAdded),
	}, {
		Use: "reset LOGIN", Short: "Set a new password, read from standard input", Example: "lan --dir station",
		Route: "POST /v1/password", JSONBody: true, PipesJSON: true, Action: op.Do(Users.resetPassword, showPasswordSet),
	}, recoverCommand}}

var roleNames = map[string]population.Role{
	"collaborator": population.RoleCollaborator, "officer": population.RoleOfficer, "head": population.RoleHead,
	"technician": population.RoleTechnician, "auditor": population.RoleAuditor,
}

func roleName(r population.Role) string {
	for name, role := range roleNames {
		if role == r {
			return name
		}
	}
	return fmt.Sprint(uint8(r))
}

// UserInfo describes a user in the output of 'station user list'.
type UserInfo struct {
	Number   uint32 `json:"number"`
	Login    string `json:"login"`
	Name     string `json:"name"`
	Role     string `json:"role"`
	Disabled bool   `json:"disabled,omitempty"`
	Account  bool   `json:"account"` // has a password here
}

func showUsers(w io.Writer, list []UserInfo) {
	fmt.Fprintln(w, "number\tlogin\trole\tstate")
	for _, u := range list {
		state := "may log in"
		switch {
		case u.Disabled:
			state = "disabled"
		case !u.Account:
			state = "no password here"
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\n", u.Number, u.Login, u.Role, state)
	}
}

// List returns the register's users and whether each has an account on this machine.
func (h Users) List(ctx context.Context) ([]UserInfo, error) { return h.listUsers(ctx, asHead{}) }

type asHead struct {
	As string `name:"as" help:"login of the head who does this (default: the first active head)"`
}

func (h Users) listUsers(ctx context.Context, q asHead) ([]UserInfo, error) {
	by, err := h.reader(ctx, q.As)
	if err != nil {
		return nil, err
	}
	list := []UserInfo{}
	err = h.userManager().List(ctx, by, func(_ *register.View, u *population.User, account bool) {
		list = append(list, UserInfo{Number: u.Number, Login: u.Login, Name: u.Name, Role: roleName(u.Role), Disabled: u.Disabled, Account: account})
	})
	return list, refusal(err)
}

// UserRequest is the request of 'station user add'.
type UserRequest struct {
	Login    string `arg:""`
	Name     string `flag:"name" help:"the user's full name"`
	Role     string `flag:"role" default:"officer" help:"head, officer, collaborator, technician or auditor"`
	As       string `flag:"as" help:"login of the head who does this (default: the first active head)"`
	Password string
}

// Prepare implements op.Preparer.
func (q *UserRequest) Prepare(c op.Client) (err error) {
	q.Password, err = c.AskNewPassword()
	return err
}

func (h Users) userManager() users.Manager {
	return users.Manager{Station: h.Actions(), Registrar: h.Registrar(), Auth: h.Auth}
}

func (h Users) addUser(ctx context.Context, q UserRequest) (map[string]any, error) {
	role, ok := roleNames[q.Role]
	if !ok {
		return nil, cliout.Usagef("--role must be head, officer, collaborator, technician or auditor")
	}
	if q.Name == "" {
		return nil, cliout.Usagef("--name says who the user is, as on paper")
	}
	u, err := h.Add(ctx, q, role)
	return map[string]any{"number": u.Number, "login": u.Login}, err
}

func showUserAdded(w io.Writer, user map[string]any) error {
	_, err := fmt.Fprintf(w, "Đã thêm người dùng %s.\nuser %[1]s was added.\n", user["login"])
	return err
}

// Add adds a user on behalf of q.As, which a station without users ignores.
func (h Users) Add(ctx context.Context, q UserRequest, role population.Role) (population.User, error) {
	by := access.Console
	err := h.View(ctx, func(v *register.View) (err error) {
		if q.As != "" && v.User(1) != nil {
			by, err = users.Lookup(v, q.As)
		}
		return err
	})
	if err != nil {
		return population.User{}, err
	}
	u, r, err := h.userManager().Add(ctx, by, users.New{UserCreated: population.UserCreated{Login: q.Login, Name: q.Name, Role: role}, Password: q.Password})
	if err == nil && r.Status != registrar.StatusRecorded {
		err = cliout.Refusedf("%s", pagekit.FindingsText(r.Findings, "en"))
	}
	return u, err
}

type passwordRequest struct {
	Login    string `arg:""`
	As       string `flag:"as" help:"login of the head who does this (default: the first active head)"`
	Password string
}

func (q *passwordRequest) Prepare(c op.Client) (err error) {
	q.Password, err = c.AskNewPassword()
	return err
}

func (h Users) resetPassword(ctx context.Context, q passwordRequest) (map[string]string, error) {
	return map[string]string{"login": auth.NormalizeLogin(q.Login)}, h.SetPassword(ctx, UserRequest{Login: q.Login, Password: q.Password, As: q.As})
}

func showPasswordSet(w io.Writer, user map[string]string) error {
	_, err := fmt.Fprintf(w, "Đã đặt mật khẩu mới cho %s.\n%[1]s has a new password.\n", user["login"])
	return err
}

// SetPassword sets a user's password on behalf of q.As or the console.
func (h Users) SetPassword(ctx context.Context, q UserRequest) error {
	by, err := h.reader(ctx, q.As)
	if err != nil {
		return err
	}
	return refusal(h.userManager().SetPassword(ctx, by, q.Login, q.Password))
}
