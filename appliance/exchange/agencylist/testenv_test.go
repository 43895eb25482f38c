package agencylist_test

import _ "tramxa/appliance/synthetic/testenv"
