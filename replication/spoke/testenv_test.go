package spoke

import _ "tramxa/appliance/synthetic/testenv"
