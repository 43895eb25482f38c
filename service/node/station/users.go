package station

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"tramxa/appliance/auth"
	"tramxa/appliance/lib/hint"
	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/registrar"
	"tramxa/service/node/cliout"
)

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

// UserRequest is the request body of the 'station user' commands.
type UserRequest struct{ Login, Name, Role, Password, As string }

// Users returns the register's users and whether each has an account on this machine.
func (n *Node) Users(ctx context.Context) ([]UserInfo, error) {
	accounts := n.Auth.Logins()
	list := []UserInfo{}
	err := n.View(ctx, func(v *register.View) error {
		for _, u := range v.Users() {
			_, has := accounts[u.Login]
			list = append(list, UserInfo{Number: u.Number, Login: u.Login, Name: u.Name, Role: roleName(u.Role), Disabled: u.Disabled, Account: has})
		}
		return nil
	})
	return list, err
}

func readUserRequest(r *http.Request) (UserRequest, error) {
	var req UserRequest
	dec := json.NewDecoder(io.LimitReader(r.Body, 64<<10))
	dec.DisallowUnknownFields()
	err := dec.Decode(&req)
	return req, err
}

func (n *Node) handleAddUser(w http.ResponseWriter, r *http.Request) error {
	req, err := readUserRequest(r)
	if err != nil {
		return err
	}
	role, ok := roleNames[req.Role]
	if !ok {
		return cliout.Usagef("--role must be head, officer, collaborator, technician or auditor")
	}
	if req.Name == "" {
		return cliout.Usagef("--name says who the user is, as on paper")
	}
	number, err := n.AddUser(r.Context(), req, role)
	if err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]any{"number": number, "login": req.Login})
}

// AddUser records the user in the register and then sets the password. If the second step
// fails, 'station user reset' completes it.
func (n *Node) AddUser(ctx context.Context, req UserRequest, role population.Role) (uint32, error) {
	if err := auth.CheckNewPassword(req.Password, req.Login, req.Name); err != nil {
		return 0, err // check before recording the user
	}
	var actor uint32
	next := uint32(1)
	err := n.View(ctx, func(v *register.View) error {
		users := v.Users()
		next += uint32(len(users))
		if len(users) == 0 {
			return nil
		}
		if req.As != "" {
			actor = v.UserByLogin(req.As)
			return nil
		}
		for _, u := range users {
			if u.Role == population.RoleHead && !u.Disabled && actor == 0 {
				actor = u.Number
			}
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	a, err := n.Registrar().Record(ctx, actor, registrar.Command{Entries: []population.Entry{
		population.UserCreated{Number: next, Login: req.Login, Name: req.Name, Role: role}}})
	if err != nil {
		return 0, err
	}
	if a.Status != registrar.StatusRecorded {
		var errs []error
		for _, f := range cliout.FindingLines(a.Findings, "en") {
			errs = append(errs, errors.New(f.Text))
		}
		return 0, cliout.Refusedf("%w", errors.Join(errs...))
	}
	if err := n.Auth.SetPassword(ctx, next, req.Login, req.Password); err != nil {
		return 0, hint.Wrap(err, "the user is in the book; give the password with 'tramxa station user reset "+req.Login+"'")
	}
	return next, nil
}

func (n *Node) handlePassword(w http.ResponseWriter, r *http.Request) error {
	req, err := readUserRequest(r)
	if err != nil {
		return err
	}
	if err := n.SetPassword(r.Context(), req); err != nil {
		return err
	}
	return cliout.WriteJSON(w, map[string]string{"login": req.Login})
}

// SetPassword sets a user's password, creating the local account if there is none, as after a restore.
func (n *Node) SetPassword(ctx context.Context, req UserRequest) error {
	var number uint32
	if err := n.View(ctx, func(v *register.View) error {
		if number = v.UserByLogin(req.Login); number != 0 {
			req.Name = v.User(number).Name
		}
		return nil
	}); err != nil {
		return err
	}
	if number == 0 {
		return fmt.Errorf("no user %q in the book", req.Login)
	}
	if err := auth.CheckNewPassword(req.Password, req.Login, req.Name); err != nil {
		return err
	}
	return n.Auth.SetPassword(ctx, number, req.Login, req.Password)
}
