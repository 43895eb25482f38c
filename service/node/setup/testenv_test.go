package setup

import _ "tramxa/appliance/synthetic/testenv"
