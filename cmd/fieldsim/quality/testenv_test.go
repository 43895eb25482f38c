package quality

import _ "tramxa/appliance/synthetic/testenv"
