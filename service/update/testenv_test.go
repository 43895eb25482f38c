package update

import _ "tramxa/appliance/synthetic/testenv"
