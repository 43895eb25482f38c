<?xml version="1.0" encoding="utf-8"?>
<HSDLGBT xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
<GIAYBAOTU Id="Id-1">
  <MA_GBT>00003.GBT.64999.26</MA_GBT>
  <MA_BN/>
  <MA_HSBA/>
  <HO_TEN><![CDATA[Rơ Châm Bih]]></HO_TEN>
  <NGAY_SINH>19410000</NGAY_SINH>
  <GIOI_TINH>1</GIOI_TINH>
  <MA_THE>CT2646420000002</MA_THE>
  <MA_DANTOC/>
  <MA_QUOCTICH/>
  <DCHI_THUONGTRU/>
  <MATINH_THUONGTRU/>
  <MAHUYEN_THUONGTRU/>
  <MAXA_THUONGTRU/>
  <DCHI_HIENTAI/>
  <MATINH_HIENTAI/>
  <MAHUYEN_HIENTAI/>
  <MAXA_HIENTAI/>
  <LOAI_GIAYTO/>
  <SO_GIAYTO/>
  <NGAY_CAP/>
  <NOI_CAP/>
  <NGAYGIO_VV/>
  <NGAY_TV>202603150420</NGAY_TV>
  <TINH_TRANG_TV>0</TINH_TRANG_TV>
  <NGUYENNHAN_TV>Viêm phổi</NGUYENNHAN_TV>
  <NGUOI_GHIGIAY/>
  <NGUOI_THANTHICH/>
  <TTRUONG_DVI/>
  <SO_BAOTU/>
  <QUYEN_SO/>
  <NGAY_CAPGIAYBT/>
  <SO_BAOTU_BD/>
  <QUYEN_SO_BD/>
  <MACSKCB/>
  <DIACHI_CSKCB/>
  <MA_BHXH/>
  <BENH_ICD10_ID>J18</BENH_ICD10_ID>
  <BENH_ICD10_TEN/>
  </GIAYBAOTU>
<CHUKYDONVI><Signature xmlns="http://www.w3.org/2000/09/xmldsig#" Id="CHUKYDONVI-Id-1"><SignedInfo><CanonicalizationMethod Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/><SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/><Reference URI=""><Transforms><Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/><Transform Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/></Transforms><DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><DigestValue>5OwMaULximwJ+DiUfdfhSSLdpRha4TQA0p7TlX1oMfI=</DigestValue></Reference></SignedInfo><SignatureValue>H/u04bmcHG2uqCqM9dBE+D0ESla1Jb7dUhJYvze/1L6ufj01VU2N6eUHx479Ne/2
PEYfl/GBhIf5FWtvVGVw1OIjCDGUSUZfWQE4hJ1GixLA3qFt/aPJULfCe2sQrMC4
tVKEtTgowi8NeYDwDuTgZmie5mZGQe1AXtjtq74S5T50sUdUfNzSOQpXXkHggcQQ
ouKafSFO/Q0SZWbujJZHZa6zNyMxj+tQfQ5bwHzfIFlMcZENO7C4993SYluSM1Ib
56IlMAemhH0EHC5/wae5B8JygQV7iEonV79WZkZ2jDJfK8v/fjz+4wBFnIVv6g63
CDk2ie/CZyghOd9GgJFwaA==</SignatureValue><KeyInfo><X509Data><X509Certificate>MIIDLzCCAhegAwIBAgIUWcM6NvNDH2oWOc6T0S3vYRncwVswDQYJKoZIhvcNAQEL
BQAwJzElMCMGA1UEAwwcQuG7h25oIHZp4buHbiBUaOG7rSBOZ2hp4buHbTAeFw0y
NjEyMjUwNTU0MjhaFw0zNjEyMjIwNTU0MjhaMCcxJTAjBgNVBAMMHELhu4duaCB2
aeG7h24gVGjhu60gTmdoaeG7h20wggEiMA0GCSqGSIb3DQEBAQUAA4IBDwAwggEK
AoIBAQCWYHz8HRhKEJWhLo6heRQBL3H4Fmz0CZvmYL6DXqTk+WjNnaWaIIPpOyYL
R97hQ+RAeYasKtfLNI5+PqRtzocEZ7Tfc2QSDOXQb/yYYmi59usS67vU6cDDMIFs
QuyT7gR9x+TPGEMxh02EMqHGD35dnJWA4pyepXBuNLQ2tRTtGqYxPmpkludq633T
hnQUEclMTZl8cIFXBGo3KF9ks1y6C3IBOq+ELdcGZ/UZv4EB517sq74VTZGPU0FV
z9ZeSy+F8rwV58QXsE3UES2KcvRwzA1LzMzTGJPVsmAQ2j24HkQVqAmWxg+aJ8ts
IRc0FNmX+EY+pSMksjodvta5uilJAgMBAAGjUzBRMB0GA1UdDgQWBBT26QC5SBa2
hr8cDWyv/0BvVXGH1zAfBgNVHSMEGDAWgBT26QC5SBa2hr8cDWyv/0BvVXGH1zAP
BgNVHRMBAf8EBTADAQH/MA0GCSqGSIb3DQEBCwUAA4IBAQBoPvlHBFIjJh9ssbWv
EA8kvGYugOKhJd+8VVmEtnx0ZgL9pOOpep2JOfedWOfUZmY0VwmL6wbkva/wOAGB
2M0KWtLlAPdIqpfEHjEst/eaDYYVRULnJv1E7RD965kFIi0yWI9uwED7+EdTXfkz
d75hA5uFKa+I3UJzZ645wOAMiBetdoaxkf5LgFPTfUnTffkeQsDbrZweEuN4cZMb
3AlpGcUztBQqMsq5ENb/SouaG5FeCSA6GcsguzK+Gz/vcDcXOLsP4AMMLkAJXnC4
nt8paoBHAcUjrNRmwxMM8upbbLKqqn3Zom6CxzYsPwlgnzZr9zrnuurTA6jExw9z
ITPy
</X509Certificate></X509Data></KeyInfo></Signature></CHUKYDONVI></HSDLGBT>
