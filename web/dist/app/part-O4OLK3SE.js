import{e as o,f as r,g as m}from"./part-ALJIVMTW.js";import"./part-G2DOYTGT.js";export{r as setNotifications,o as showNotification,m as useNotifications};
