import{e as o,f as r,g as m}from"./part-TLZDKOEK.js";import"./part-EXBL6LDN.js";export{r as setNotifications,o as showNotification,m as useNotifications};
