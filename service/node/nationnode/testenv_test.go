package nationnode

import _ "tramxa/appliance/synthetic/testenv"
