package indicator

import _ "tramxa/appliance/synthetic/testenv"
