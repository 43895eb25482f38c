package phonetest

import (
	"crypto/rand"
	"slices"

	"tramxa/appliance/fieldwork/phonemsg"
)

// Answer saves or corrects an answer to a round. It sets a.N.
func (p *Phone) Answer(round string, a phonemsg.Answer) {
	same := func(old phonemsg.Answer) bool { return old.Subject == a.Subject }
	i := slices.IndexFunc(p.Answers, func(part *phonemsg.Answers) bool { // only a round's last part has space
		return part.Round == round && (len(part.List) < phonemsg.MaxAnswers || slices.ContainsFunc(part.List, same))
	})
	if i < 0 {
		i, p.Answers = len(p.Answers), append(p.Answers, &phonemsg.Answers{Part: rand.Text()[:16], Round: round})
	}
	p.Count++
	a.N = p.Count
	p.Answers[i].List = append(slices.DeleteFunc(p.Answers[i].List, same), a)
}

// SendAnswers returns a message for each part that the station has not acknowledged.
func (p *Phone) SendAnswers() (messages [][]byte, err error) {
	for _, part := range p.Answers {
		if p.Receipts[part.Part].Last < part.List[len(part.List)-1].N {
			m, err := p.Write(phonemsg.FromPhone{Kind: phonemsg.KindAnswers, Answers: part})
			if err != nil {
				return nil, err
			}
			messages = append(messages, m)
		}
	}
	return messages, nil
}
