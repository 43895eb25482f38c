package shortfall

import _ "tramxa/appliance/synthetic/testenv"
