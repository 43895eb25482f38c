package roundpages_test

import "tramxa/appliance/fieldwork/phonemsg"

func init() { phonemsg.UseCheapCodes() }
