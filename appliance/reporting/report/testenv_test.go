package report_test

import _ "tramxa/appliance/synthetic/testenv"
