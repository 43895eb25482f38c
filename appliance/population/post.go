package population

import "slices"

// PostsRef is the entity that all PostDefined entries refer to.
var PostsRef = Ref{TypeTerritory, 3}

// Limits on a health post.
const (
	MaxPostName  = 120 // bytes
	MaxPostAreas = maxAreas
)

// PostDefined creates, changes or closes a health post (điểm trạm), whose paired browser submits the
// slips of several areas. The post's latest entry applies. The areas keep their collaborators.
type PostDefined struct {
	Common
	Number uint32 // counts the station's posts from 1
	Name   string
	User   uint32 // the head or officer who works at the post
	Areas  []ID
	Closed bool
	Device uint32 // if not 0, adds the browser that the next PhonePaired entry pairs under this number
	Date   Date
}

func (e *PostDefined) visit(v visitor) {
	e.Number = visitUint32(v, "number", e.Number)
	e.Name = v.text("name", e.Name, MaxPostName)
	e.User = visitUint32(v, "user", e.User)
	e.Areas = visitIDs(v, "areas", TypeArea, e.Areas, 0, MaxPostAreas)
	e.Date = v.date("date", e.Date)
	e.Closed = v.flag("closed", e.Closed)
	e.Device = visitUint32(v, "device", e.Device)
	e.Common.visit(v)
}

func (PostDefined) Kind() Kind      { return KindPostDefined }
func (e PostDefined) When() Date    { return e.Date }
func (PostDefined) Counted() Period { return 0 }
func (PostDefined) Refs() []Ref     { return []Ref{PostsRef} }

// Post is the state of a health post.
type Post struct {
	Number  uint32
	Name    string
	User    uint32
	Areas   []ID
	Closed  bool
	Devices []uint32 // Phone.Number of every browser that was paired for the post
}

// FoldPosts returns the posts in the order of their creation, given the live entries of PostsRef.
func FoldPosts(live []LiveEntry) (posts []Post) {
	for _, l := range inOrder(live) {
		e, ok := l.Entry.(PostDefined)
		if !ok {
			continue
		}
		i := slices.IndexFunc(posts, func(p Post) bool { return p.Number == e.Number })
		if i < 0 {
			i, posts = len(posts), append(posts, Post{Number: e.Number})
		}
		p := &posts[i]
		p.Name, p.User, p.Areas, p.Closed = e.Name, e.User, slices.Clone(e.Areas), e.Closed
		if e.Device != 0 {
			p.Devices = append(p.Devices, e.Device)
		}
	}
	return posts
}

// PostOfDevice returns the post that a device was paired for, or the zero Post for a collaborator's phone.
func PostOfDevice(posts []Post, device uint32) Post {
	for _, p := range posts {
		if slices.Contains(p.Devices, device) {
			return p
		}
	}
	return Post{}
}

// MayRunPost reports whether u, which may be nil, can be a post's named user. A collaborator cannot,
// because a slip identifies the author of a row by user, and her phone writes the same slips.
func (u *User) MayRunPost() bool {
	return u != nil && !u.Disabled && (u.Role == RoleHead || u.Role == RoleOfficer)
}
