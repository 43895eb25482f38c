package population

import _ "tramxa/appliance/synthetic/testenv"
