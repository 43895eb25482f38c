package hub

// Brake has fn called before each transaction of a node's state machine.
func (o *Options) Brake(fn func()) { o.brake = fn }

// MaxBacklog is how many deliveries may wait for a follower's state machine.
const MaxBacklog = maxBacklog
