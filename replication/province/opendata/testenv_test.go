package opendata

import _ "tramxa/appliance/synthetic/testenv"
