package narrative

import _ "tramxa/appliance/synthetic/testenv"
