package hub

// Brake sets a function to call before each transaction of the state machine.
func (o *Options) Brake(fn func()) { o.brake = fn }
