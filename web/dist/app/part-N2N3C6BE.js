import{e as o,f as r,g as m}from"./part-ULUMMCDM.js";import"./part-NXQ5OKCL.js";export{r as setNotifications,o as showNotification,m as useNotifications};
