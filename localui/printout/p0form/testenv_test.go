package p0form_test

import _ "tramxa/appliance/synthetic/testenv"
