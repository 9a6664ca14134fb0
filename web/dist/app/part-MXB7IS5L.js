import{e as o,f as r,g as m}from"./part-T2ZZP26V.js";import"./part-JDCGW3RG.js";export{r as setNotifications,o as showNotification,m as useNotifications};
