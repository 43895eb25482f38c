package portal

import _ "tramxa/appliance/synthetic/testenv"
