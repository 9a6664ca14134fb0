import{e as o,f as r,g as m}from"./part-GMDZMOPC.js";import"./part-DELD2KH4.js";export{r as setNotifications,o as showNotification,m as useNotifications};
