package printout

import _ "tramxa/appliance/synthetic/testenv"
