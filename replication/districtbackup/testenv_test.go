package districtbackup

import _ "tramxa/appliance/synthetic/testenv"
