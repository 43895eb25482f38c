package tablereader_test

import _ "tramxa/appliance/synthetic/testenv"
