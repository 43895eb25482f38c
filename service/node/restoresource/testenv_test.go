package restoresource

import _ "tramxa/appliance/synthetic/testenv"
